// The first locks, leaderships and sessions, as this member has them, so also without a leader.

import { mayReadAll } from './rights.js';
import { ask } from './server.js';
import { byId, element, renew, say, visible, whole } from './text.js';

const SHOWN = 50;

function row(name, cells) {
  return element(
    'tr',
    { role: 'row' },
    element('th', { role: 'rowheader', scope: 'row' }, element('bdi', {}, visible(name))),
    ...cells.map(([label, text]) => element('td', { role: 'cell', 'data-label': label }, element('bdi', {}, visible(text)))),
  );
}

function held(kind) {
  return each => row(each.name, [
    ['Kind', kind],
    ['Holder', each.client],
    ['Fencing token', String(each.fence)],
    ['Waiting', whole(each.waitingCount)],
  ]);
}

function session(each) {
  return row(each.client, [['Session', String(each.session)], ['Time', each.time], ['Held or waited for', whole(each.requests)]]);
}

function show(id, rows, total, none, command) {
  renew(byId(`${id}-rows`), rows);
  byId(`${id}-table`).hidden = rows.length === 0;
  const rest = total > rows.length ? `${whole(rows.length)} of ${whole(total)} are shown. To see all: ${command}` : '';
  say(byId(`${id}-note`), total === 0 ? none : rest);
}

export async function update(timeout) {
  const list = name => ask(`v1/${name}?limit=${SHOWN}&consistency=stale`, { timeout }).then(response => response.json());
  try {
    // One after the other: browsers have few connections for each server.
    const locks = await list('locks');
    const leaderships = await list('leaderships');
    const sessions = await list('sessions');
    const names = [...locks.locks.map(held('lock')), ...leaderships.leaderships.map(held('leadership'))];
    const [noLock, noSession] = mayReadAll()
      ? ['Nobody holds one.', 'No session is open.']
      : ['Nobody holds one that your token may see.', 'No session that your token may see is open.'];
    show('lock', names, locks.total + leaderships.total, noLock, 'raft-server locks, also with --leaderships');
    show('session', sessions.sessions.map(session), sessions.total, noSession, 'raft-server sessions');
  } catch (failure) {
    const why = failure.status ? failure.message : 'The list cannot be read now.';
    show('lock', [], 0, why);
    show('session', [], 0, why);
  }
}
