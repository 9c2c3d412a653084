// The tables of locks, named leaderships and sessions.

import { offer } from './question.js';
import { isAdmin } from './rights.js';
import { table } from './table.js';
import { isolated, whole } from './text.js';

const HELD = {
  searched: 'Name begins with',
  idOf: held => held.name,
  none: ['Nobody holds one.', 'Nobody holds one that your token may see.'],
  columns: {
    Name: held => held.name,
    Holder: held => [held.client, ...(held.freed ? ['freed: it passes on when the session ends'] : [])],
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

export const locks = table({ ...HELD, noun: 'locks', actions: held => (isAdmin() && !held.freed ? [free(held)] : []) });

export const leaderships = table({ ...HELD, noun: 'leaderships' });

export const sessions = table({
  noun: 'sessions',
  searched: 'Client begins with',
  idOf: each => String(each.session),
  none: ['No session is open.', 'No session that your token may see is open.'],
  columns: {
    Client: each => each.client,
    Session: each => String(each.session),
    Time: each => each.time,
    'Held or waited for': each => whole(each.requests),
  },
});
