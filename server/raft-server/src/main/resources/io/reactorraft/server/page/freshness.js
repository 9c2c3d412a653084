// Owns whether what the page shows is current, and when the page looks again. All lists are read as this member has them, so that they
// also work without a leader. They count as current only after a linearizable read has shown that the member has caught up.

import { ask } from './caller.js';
import { byId, clock, say } from './text.js';

const BETWEEN_LOOKS = 2000;

// Longer than an election takes.
const TO_CATCH_UP = 3000;

let currentAt = null;
let due = Promise.withResolvers();

// The read asks for no key, so that the page does not show up in its own figure of requests.
export async function hasCaughtUp(status, signal) {
  try {
    return status.leader !== null && !status.loading
      && Boolean((await ask('v1/leaderships?limit=1', { timeout: TO_CATCH_UP, signal })).json());
  } catch {
    signal.throwIfAborted();
    return false;
  }
}

function show(warning) {
  document.body.classList.toggle('old', warning !== '');
  document.querySelectorAll('.old-note').forEach(note => say(note, warning));
  say(byId('updated'), currentAt === null ? '' : `${warning === '' ? 'as of' : 'last current at'} ${clock(currentAt)}`);
}

export function markCurrent() {
  currentAt = Date.now();
  show('');
}

export function markOld(why) {
  show(`What you see may be old: ${why}.`);
}

export function clear() {
  currentAt = null;
  show('');
}

// After a change, people want to see its effect at once.
export function lookNow() {
  due.resolve();
}

export async function untilNextLook() {
  const mine = due;
  const timer = setTimeout(mine.resolve, BETWEEN_LOOKS);
  await mine.promise;
  clearTimeout(timer);
  if (due === mine) {
    due = Promise.withResolvers();
  }
}
