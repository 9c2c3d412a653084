// Finds the clients of the sessions that keys end with. It reads the list of sessions, which leaves out what the caller may not see.
// A request for a single session would be refused instead, and a key does not tell whose session it has.

import { read } from './caller.js';

const SESSIONS_AT_ONCE = 100;

// Answers a map from these sessions to their clients. Null stands for a session that has ended, or that the caller may not see. A session
// that could not be looked up is left out. A client never changes, so what an earlier answer has is not asked for again.
export async function clientsOf(sessions, earlier = new Map(), signal = null) {
  const clients = new Map([...earlier].filter(([session, client]) => client !== null && sessions.includes(session)));
  try {
    for (const session of [...sessions].sort((a, b) => a - b)) {
      if (!clients.has(session)) {
        const path = `v1/sessions?after=${session - 1}&limit=${SESSIONS_AT_ONCE}&consistency=stale`;
        const page = await read(path, { signal });
        const last = page.more ? page.sessions.at(-1)?.session ?? session : Infinity;
        for (const covered of sessions.filter(each => each >= session && each <= last)) {
          clients.set(covered, page.sessions.find(each => each.session === covered)?.client ?? null);
        }
      }
    }
  } catch {
    // The keys are shown all the same, with the numbers of their sessions.
  }
  return clients;
}
