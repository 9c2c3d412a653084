// Keeps an unsaved edit through a reload or a new sign-in, for the same caller. A draft only ever returns to the editor, so
// nothing is written without another Save. A value may be a password, so the tab's storage holds the draft only while the page is away.

import { byId } from './text.js';

// One proxy may serve several clusters.
const NAME = `draft of ${location.pathname}`;

let kept = null;

// A browser may deny its storage, or have no room in it.
function withStorage(use) {
  try {
    use(sessionStorage);
  } catch {
    // The page works all the same, but a reload loses the edit.
  }
}

// Has to be called again when a change of the draft gets its answer.
export function showAtPrompt() {
  byId('draft').hidden = kept === null;
  byId('draft-unanswered').hidden = kept === null || kept.changes.unanswered === 0;
}

export function keep(draft) {
  kept = draft;
  showAtPrompt();
}

// Another caller's draft is dropped.
export function take(callerId) {
  const draft = kept?.caller === callerId ? kept : null;
  keep(null);
  return draft;
}

// openDraft answers the edit that is in the editor now, or null.
export function keepThroughReloads(openDraft) {
  addEventListener('pagehide', () => {
    const draft = openDraft() ?? kept;
    if (draft !== null) {
      withStorage(storage => storage.setItem(NAME, JSON.stringify(draft)));
    }
  });
}

withStorage(storage => keep(JSON.parse(storage.getItem(NAME))));
addEventListener('pageshow', () => withStorage(storage => storage.removeItem(NAME)));
byId('drop-draft').addEventListener('click', () => {
  keep(null);
  byId('token').focus();
});
