// Asks before a delete, and before an action that affects other clients. The focus begins on Cancel, so a held key confirms nothing.

import { ask } from './caller.js';
import { lookNow } from './freshness.js';
import { PATIENCE_WITH_CHANGES, whyNotChanged } from './server.js';
import { button, byId, say } from './text.js';

const dialog = byId('question');

// What to do on a yes. Each question has a function of its own, so that a late answer is not taken for one to the next question.
let pending = null;

function setBusy(isBusy) {
  byId('answers').disabled = isBusy;
  dialog.closedBy = isBusy ? 'none' : 'closerequest';
  say(byId('question-note'), isBusy ? 'Waiting for the cluster…' : '');
}

export function isOpen() {
  return dialog.open;
}

export function dismiss() {
  pending = null;
  dialog.close();
  setBusy(false);
  byId('question-title').replaceChildren();
  byId('effect').replaceChildren();
}

// Title and effect are lists of texts and elements.
export function confirm({ title, effect, yes }, action) {
  pending = action;
  byId('question-title').replaceChildren(...title.map(copy));
  byId('effect').replaceChildren(...effect.map(copy));
  say(byId('yes'), yes);
  say(byId('no'), 'Cancel');
  byId('yes').hidden = false;
  setBusy(false);
  dialog.showModal();
  byId('no').focus();
}

function copy(part) {
  return part.cloneNode?.(true) ?? part;
}

// After a failure the question is over: a second yes might run a job twice.
async function send(path, body) {
  const mine = pending;
  setBusy(true);
  try {
    const request = body === null ? { method: 'DELETE' } : { method: 'POST', body, headers: { 'Content-Type': 'application/json' } };
    (await ask(path, { ...request, timeout: PATIENCE_WITH_CHANGES })).json();
    if (pending === mine) {
      dismiss();
    }
  } catch (failure) {
    if (pending === mine) {
      setBusy(false);
      say(byId('question-note'), whyNotChanged(failure));
      byId('yes').hidden = true;
      say(byId('no'), 'Close');
      byId('no').focus();
    }
  }
  lookNow();
}

// A button that posts this request after the question, or deletes the path if the request is null. Its attributes hold the request, so
// the button is replaced if the request differs.
export function offer(label, subject, path, request, question) {
  const body = request && JSON.stringify(request);
  const attributes = { 'aria-label': `${label}: ${subject}`, 'data-request': body ?? path };
  return button(label, attributes, () => confirm(question, () => send(path, body)));
}

byId('yes').addEventListener('click', () => pending?.());
byId('no').addEventListener('click', dismiss);
dialog.addEventListener('close', () => dialog.open || dismiss());

// A held key must not press a button again: by then, Close has turned into Discard.
addEventListener('keydown', pressed => {
  if (pressed.repeat && pressed.key === 'Enter' && pressed.target.closest('dialog button')) {
    pressed.preventDefault();
  }
});

// The second click of a double click must not answer what the first click has brought up.
addEventListener('click', clicked => {
  if (clicked.detail > 1 && clicked.target.closest('dialog button')) {
    clicked.preventDefault();
    clicked.stopPropagation();
  }
}, { capture: true });
