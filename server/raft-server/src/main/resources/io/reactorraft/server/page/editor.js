// Shows one key and changes it. A change holds only if nobody else changed the key meanwhile. What somebody has typed stays until it is
// saved or discarded, and only Save writes it.

import { place, showAddress } from './address.js';
import * as caller from './caller.js';
import * as drafts from './drafts.js';
import { lookNow } from './freshness.js';
import * as lifetimes from './lifetimes.js';
import * as question from './question.js';
import * as rights from './rights.js';
import { whyNotChanged } from './server.js';
import * as store from './store.js';
import { byId, isolated, say, size, whole } from './text.js';
import { editable, encoded, excerpt } from './values.js';

const UNANSWERED = 'Your last change got no answer, and may still take effect.';
const ASK_FOR_LIFETIME = 'The key had a lifetime. How long should it stay now?';

const dialog = byId('editor');

// What is open, or null. Each opening has an object of its own, so that a late answer is not taken for one about the next key.
//   key: null for a new key. revision: of the stored value, 0 if there is none. lineEnd: what its lines end with.
//   name, text: what the fields have if nobody has typed; a text of null equals nothing that can be typed.
//   fixedBytes: a value that cannot be edited, and is sent back as it is when its lifetime changes.
//   lostLifetime: the key had a lifetime when it was opened, and has none now. Save must not quietly make it permanent.
//   changes.unanswered: how many changes of this revision may still take effect. A draft shares that object.
let shown = null;
let tellChanged = null;

function isBusy() {
  return byId('fields').disabled;
}

// The note takes the focus, which a disabled field would lose.
function tell(note, busy = false) {
  byId('fields').disabled = busy;
  dialog.closedBy = busy ? 'none' : 'closerequest';
  say(byId('editor-note'), note);
  if (note !== '') {
    byId('editor-note').focus();
  }
}

function typedText() {
  return byId('value-field').hidden ? null : byId('value').value;
}

function isTextEdited() {
  return typedText() !== null && typedText() !== shown.text;
}

function isEdited() {
  return shown !== null && (byId('key').value !== shown.name || isTextEdited() || lifetimes.edit() !== null);
}

function notSaved() {
  return shown.changes.unanswered > 0 ? UNANSWERED : 'Your change is not saved yet.';
}

function perhapsOwn({ unanswered }) {
  return unanswered > 0 ? ' That may be the result of your own change that got no answer.' : '';
}

function showText(text) {
  byId('value-field').hidden = text === null;
  byId('value').value = text ?? '';
}

function showStored(title, content = '') {
  byId('stored-field').hidden = title === '';
  say(byId('stored-title'), title);
  say(byId('stored'), content);
}

function offerChanges(saveLabel = 'Save') {
  const isAllowed = (shown.key === null || rights.mayWrite(shown.key)) && (typedText() !== null || shown.fixedBytes !== null);
  byId('value').readOnly = !isAllowed;
  byId('lifetime-field').hidden = !isAllowed;
  byId('save').hidden = !isAllowed;
  byId('delete').hidden = !isAllowed || shown.revision === 0;
  say(byId('save'), saveLabel);
  say(byId('close'), 'Close');
}

function empty() {
  ['editor-title', 'about-value'].forEach(id => byId(id).replaceChildren());
  byId('key').value = '';
  showText(null);
  showStored('');
  lifetimes.offer({});
  tell('');
}

function begin(key, text) {
  empty();
  const nothingStored = { revision: 0, lineEnd: '\n', hasLifetime: false, lostLifetime: false, fixedBytes: null };
  shown = { caller: caller.id(), key, name: '', text, ...nothingStored, changes: { unanswered: 0 } };
  byId('editor-title').append(key === null ? 'New key' : isolated(key));
  byId('key-field').hidden = key !== null;
  showText(text);
  offerChanges();
  if (!dialog.open) {
    dialog.showModal();
  }
  byId(key === null ? 'key' : 'close').focus();
  return shown;
}

function end() {
  shown = null;
  dialog.close();
  empty();
}

function close() {
  end();
  showAddress({ ...place(), key: null });
}

// Shows what store.read has found.
function showValue(stored) {
  const content = stored && editable(stored.bytes);
  const hasLifetime = stored?.ends.length > 0;
  Object.assign(shown, {
    revision: stored?.revision ?? 0,
    text: content?.text ?? null,
    lineEnd: content?.lineEnd ?? shown.lineEnd,
    hasLifetime,
    lostLifetime: !hasLifetime && (shown.hasLifetime || shown.lostLifetime),
    fixedBytes: stored && !content ? stored.bytes : null,
  });
  byId('about-value').replaceChildren(...(stored === null ? [] : [
    `${size(stored.bytes.length)}, revision ${whole(stored.revision)}.`,
    ...(shown.hasLifetime ? [' ', ...stored.ends, '.'] : []),
    content ? '' : ' The value is no text, or too long to be edited here.',
    rights.mayWrite(shown.key) ? '' : ' You may only read this key.',
  ]));
  showText(shown.text);
  showStored(...(shown.fixedBytes ? excerpt(shown.fixedBytes) : ['']));
  lifetimes.offer(shown);
  offerChanges();
}

async function open(key) {
  const mine = begin(key, null);
  say(byId('about-value'), 'Reading the key…');
  try {
    store.requireAddress(key);
    if (!rights.mayRead(key)) {
      throw new Error('Your token gives no access to this key.');
    }
    const stored = await store.read(key, 'stale');
    if (shown === mine) {
      showValue(stored);
      tell(stored === null ? 'There is no such key.' : '');
      byId('value').focus();
    }
  } catch (failure) {
    if (shown === mine) {
      say(byId('about-value'), '');
      tell(failure.message);
    }
  }
}

// Puts the edit on top of what is stored now, and answers what has happened to the key.
function rebase(stored) {
  const { revision, hasLifetime } = shown;
  const text = isTextEdited() || stored === null ? typedText() : null;
  const lifetime = lifetimes.edit();
  showValue(stored);
  lifetimes.restore(lifetime);
  const hasChanged = shown.revision !== revision;
  if (hasChanged) {
    shown.changes = { unanswered: 0 }; // their condition no longer holds
  }
  const keepsText = text !== null && text !== shown.text;
  if (keepsText) {
    if (hasChanged && shown.text !== null) {
      showStored('The value that is stored now', shown.text);
    }
    shown.fixedBytes = null;
    showText(text);
    offerChanges(hasChanged && stored !== null ? 'Save over their change' : 'Save');
  }
  if (stored === null) {
    const cause = hasLifetime ? 'This key has ended, or somebody deleted it meanwhile.' : 'Somebody deleted this key meanwhile.';
    return cause + (keepsText ? ' Your text is kept, and Save creates the key again.' : '');
  }
  if (!hasChanged) {
    return notSaved();
  }
  if (text === shown.text && text !== null) {
    return 'The key has your text already.';
  }
  return `Somebody else changed this key meanwhile. ${keepsText ? 'Your text is kept, and is not saved.' : 'This is its value now.'}`;
}

function lacksLifetime() {
  return shown.lostLifetime && lifetimes.edit() === null && !byId('save').hidden;
}

// refusal: says what a refused change has not done, and is empty if there was no such change.
async function compare(consistency, refusal = '') {
  const mine = shown;
  tell('Reading what is stored now…', true);
  try {
    const stored = await store.read(mine.key, consistency);
    if (shown === mine) {
      const { revision, changes } = mine;
      const note = rebase(stored);
      const own = mine.revision === revision ? '' : perhapsOwn(changes);
      tell(`${refusal} ${note}${own} ${lacksLifetime() ? ASK_FOR_LIFETIME : ''}`.trim());
    }
  } catch (failure) {
    if (shown === mine) {
      tell(`${refusal || notSaved()} The key cannot be read now. ${failure.message}`);
    }
  }
}

async function change(key, request) {
  const mine = shown;
  const isDelete = request.method === 'DELETE';
  tell(isDelete ? 'Deleting…' : 'Saving…', true);
  mine.changes.unanswered++;
  try {
    await store.change(key, mine.revision, request);
    if (shown === mine) {
      close();
      tellChanged(key, isDelete);
    }
  } catch (failure) {
    if (failure.isUnknown === false) {
      mine.changes.unanswered--;
      drafts.showAtPrompt();
    }
    if (shown !== mine) {
      return;
    }
    const refusal = `You have ${isDelete ? 'deleted' : 'saved'} nothing${mine.changes.unanswered > 0 ? ' this time' : ''}.`;
    if (failure.type !== 'precondition') {
      tell(whyNotChanged(failure, isDelete ? 'Not deleted' : 'Not saved'));
    } else if (mine.key === null) {
      tell(`There is such a key already.${perhapsOwn(mine.changes)} Choose another name, or open that key in the list.`);
    } else {
      compare('linearizable', refusal);
    }
  }
  lookNow();
}

function requireWritable(key) {
  if (!rights.mayWrite(key)) {
    const prefixes = rights.writable().map(prefix => `“${prefix}”`).join(' or ');
    const names = rights.writableNames().map(name => `, and the key “${name}”`).join('');
    throw new Error(`Your token may write only keys that begin with ${prefixes}${names}.`);
  }
}

// Whether closing would drop what somebody has typed, or the answer to a change. If an edit is in the way, the editor says so.
export function holdsAnEdit() {
  if (isEdited() && !isBusy()) {
    const advice = shown.changes.unanswered > 0 ? 'Discarding your text does not undo that.' : 'Save it, or discard it.';
    say(byId('editor-note'), `${notSaved()} ${advice}`);
    say(byId('close'), 'Discard the change');
  }
  return isBusy() || isEdited();
}

// The listener gets the key, and whether it was deleted.
export function onChanged(listener) {
  tellChanged = listener;
}

// Opens a key, or closes the editor for null.
export function show(key) {
  if (key === null) {
    end();
  } else {
    open(key);
  }
}

export function create(beginning) {
  begin(null, '').name = beginning;
  byId('key').value = beginning;
}

// Of a value that cannot be edited, only the lifetime can have changed, which is not worth the bytes.
function draft() {
  return isEdited() && typedText() !== null
    ? { ...shown, name: byId('key').value, text: typedText(), lifetime: lifetimes.edit() }
    : null;
}

// The caller has changed.
export function putAside() {
  const edit = draft();
  if (edit !== null) {
    drafts.keep(edit);
  }
  end();
}

export function restoreDraft() {
  const edit = drafts.take(caller.id());
  if (edit === null || !(edit.key === null ? rights.writable().length > 0 : rights.mayWrite(edit.key))) {
    return;
  }
  const { key, revision, lineEnd, hasLifetime, lostLifetime, changes } = edit;
  Object.assign(begin(key, edit.text), { revision, lineEnd, hasLifetime, lostLifetime, changes, text: null });
  byId('key').value = edit.name;
  lifetimes.offer(shown);
  lifetimes.restore(edit.lifetime);
  showAddress({ ...place(), key });
  if (key === null) {
    tell(notSaved());
  } else {
    compare('stale');
  }
}

drafts.keepThroughReloads(draft);

byId('change').addEventListener('submit', submitted => {
  submitted.preventDefault();
  if (shown === null || isBusy() || byId('save').hidden) {
    return;
  }
  const key = shown.key ?? byId('key').value;
  try {
    store.requireAddress(key);
    requireWritable(key);
  } catch (wrong) {
    say(byId('editor-note'), wrong.message);
    byId('key').focus();
    return;
  }
  if (lacksLifetime()) {
    say(byId('editor-note'), `Choose a lifetime before you save. ${ASK_FOR_LIFETIME}`);
    byId('lifetime').focus();
    return;
  }
  change(key, { method: 'PUT', query: lifetimes.query(), body: shown.fixedBytes ?? encoded(typedText(), shown.lineEnd) });
});

byId('delete').addEventListener('click', () => {
  const mine = shown;
  const asked = { title: ['Delete the key ', isolated(mine.key), '?'], effect: ['Its value is gone for all clients.'], yes: 'Delete it for good' };
  question.confirm(asked, () => {
    question.dismiss();
    if (shown === mine) {
      change(mine.key, { method: 'DELETE' });
    }
  });
});

byId('close').addEventListener('click', () => {
  if (byId('close').textContent !== 'Close' || !holdsAnEdit()) {
    close();
  }
});

// Browsers let a page refuse the event 'cancel' only once in a row.
addEventListener('keydown', pressed => {
  if (pressed.key === 'Escape' && !question.isOpen() && holdsAnEdit()) {
    pressed.preventDefault();
  }
});
dialog.addEventListener('cancel', cancelled => {
  if (holdsAnEdit()) {
    cancelled.preventDefault();
  }
});

// The browser has closed the dialog. The event comes late, so the next key may be open by now.
dialog.addEventListener('close', () => {
  if (shown !== null && !dialog.open) {
    close();
  }
});
