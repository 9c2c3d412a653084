// Who led since the page was opened: a strip for the eye, a list for everybody. A term between two looks is missed.

import { byId, clock, element, whole } from './text.js';

const MOST_CHANGES = 100;
const SHOWN_CHANGES = 8;

const changes = [];

function text(change) {
  if (change.leader === undefined) {
    return 'not watched';
  }
  const leads = change === changes[0] ? 'leads already' : 'leads';
  return `${change.leader === null ? 'no leader' : `${change.leader} ${leads}`}, term ${whole(change.term)}`;
}

function kind(change) {
  return change.leader === undefined ? 'unwatched' : change.leader === null ? 'nobody' : 'somebody';
}

function note(change) {
  const last = changes.at(-1);
  if (last && last.leader === change.leader && last.term === change.term) {
    return;
  }
  changes.push({ ...change, at: Date.now() });
  changes.splice(0, changes.length - MOST_CHANGES);
  const lines = changes.slice(-SHOWN_CHANGES).reverse();
  byId('changes').replaceChildren(
    ...lines.map(line => element(
      'li',
      { class: kind(line) },
      element('time', {}, clock(line.at)),
      ` ${text(line)}`,
    )),
  );
}

// Lengths follow the time that each lasted.
function draw() {
  const now = Date.now();
  byId('terms').replaceChildren(...changes.map((change, i) => {
    const part = element('span', { class: kind(change) }, change.leader ?? '');
    part.style.flexGrow = String(Math.max(1, (changes[i + 1]?.at ?? now) - change.at));
    return part;
  }));
}

export function seen({ leader, term }) {
  note({ leader, term });
  draw();
}

export function unwatched() {
  if (changes.length > 0) {
    seen({});
  }
}

export function clear() {
  changes.length = 0;
  ['changes', 'terms'].forEach(id => byId(id).replaceChildren());
}
