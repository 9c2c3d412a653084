// The tables of locks, named leaderships and sessions.

import { offer } from './question.js';
import { isAdmin } from './rights.js';
import { table } from './table.js';
import { isolated, period, whole } from './text.js';

// The server writes the times of sessions as 600s or 5500ms.
function time(text) {
  return period(Number.parseInt(text, 10) / (text.endsWith('ms') ? 1000 : 1));
}

function freed({ endsWithin }) {
  return `freed: it passes on when the session ends${endsWithin ? `, within ${time(endsWithin)}` : ''}`;
}

const HELD = {
  searched: 'Name, holder or session',
  idOf: held => held.name,
  none: ['Nobody holds one.', 'Nobody holds one that your token may see.'],
  columns: {
    Name: held => held.name,
    Holder: held => [held.client, ...(held.freed ? [freed(held)] : [])],
    Session: held => String(held.session),
    'Fencing token': held => String(held.fence),
    Waiting: held => whole(held.waitingCount),
  },
};

// The fencing token makes sure that the lock is taken from the holder whom the question names.
function free({ name, client, session, fence }) {
  return offer('Free', name, 'v1/free', { lock: name, fence }, {
    title: ['Free the lock ', isolated(name), '?'],
    effect: [
      isolated(client),
      ` loses session ${session}, with all its locks, leaderships and keys. The lock passes on when that session has ended.`,
    ],
    yes: 'Free the lock',
  });
}

function closeSession({ client, session }) {
  return offer('Close session', session, `v1/sessions/${session}`, null, {
    title: [`Close session ${session}?`],
    effect: [
      isolated(client),
      ' loses all locks, leaderships and keys of this session at once. If that client still runs, it goes on working beside the next'
        + ' holder until its next heartbeat, and only a check of the fencing token can stop it.',
    ],
    yes: 'Close the session',
  });
}

export const locks = table({ ...HELD, noun: 'locks', actions: held => (isAdmin() ? [held.freed ? closeSession(held) : free(held)] : []) });

export const leaderships = table({ ...HELD, noun: 'leaderships' });

export const sessions = table({
  noun: 'sessions',
  searched: 'Client or session',
  idOf: each => String(each.session),
  none: ['No session is open.', 'No session that your token may see is open.'],
  columns: {
    Client: each => each.client,
    Session: each => String(each.session),
    Time: each => time(each.time),
    'Held or waited for': each => whole(each.requests),
  },
  actions: each => (isAdmin() ? [closeSession(each)] : []),
});
