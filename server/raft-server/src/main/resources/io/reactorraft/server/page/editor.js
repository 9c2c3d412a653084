// Shows one key and changes it. A change holds only if nobody else changed the key meanwhile.

import { clientsOf } from './clients.js';
import * as lifetimes from './lifetimes.js';
import * as rights from './rights.js';
import { ask } from './server.js';
import { byId, say, size, visible, whole } from './text.js';
import { editable, encoded, hex } from './values.js';

// revision: of the value that is shown, 0 for a key that is to be made. lineEnd: what its lines end with. Each key that is opened has an
// object of its own, so that a late answer is not taken for one about the next key. hasLifetime: whether the key ends by itself.
// fixedBytes: a value that cannot be edited, and is sent back as it is when its lifetime changes.
let shown = { key: null, revision: 0, lineEnd: '\n' };

// What the fields had before anybody typed.
let untouched = { key: '', value: '' };

// Slashes stay, for a key's path is its text.
function path(key) {
  return `v1/kv/${key.split('/').map(encodeURIComponent).join('/')}`;
}

// Proxies repeat a PUT whose answer was lost. With such a key it is still made once.
function idempotencyKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const digits = [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join('');
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}

function allowChanges(isAllowed) {
  byId('value').readOnly = !isAllowed;
  byId('lifetime-field').hidden = !isAllowed;
  byId('save').hidden = !isAllowed;
  byId('delete').hidden = !isAllowed || shown.revision === 0;
}

function fill(key, about, text) {
  byId('editor-title').replaceChildren(key === null ? 'New key' : visible(key));
  byId('key-field').hidden = key !== null;
  byId('key').value = '';
  byId('about-value').replaceChildren(...about);
  byId('value-field').hidden = text === null;
  byId('value').value = text ?? '';
  byId('bytes').hidden = true;
  lifetimes.offer(shown.hasLifetime);
  allowChanges(key === null || (shown.revision > 0 && rights.mayWrite(key)));
  byId('delete').textContent = 'Delete';
  byId('close').textContent = 'Close';
  say(byId('editor-note'), '');
  untouched = { key: '', value: byId('value').value };
}

// Whether closing would drop what somebody has typed. If so, the editor says that.
export function holdsAnEdit() {
  const isEdited = byId('editor').open
    && (byId('key').value !== untouched.key || byId('value').value !== untouched.value || lifetimes.isEdited());
  if (isEdited) {
    say(byId('editor-note'), 'Your change is not saved. Save it, or discard it.');
    byId('close').textContent = 'Discard the change';
  }
  return isEdited;
}

// Opens a key, or closes the editor for null.
export function show(key) {
  if (key === null) {
    shown = { key: null, revision: 0, lineEnd: '\n' };
    byId('editor').close();
  } else {
    open(key);
  }
}

export function create(beginning) {
  open(null);
  byId('key').value = beginning;
  untouched.key = beginning;
}

async function open(key) {
  const mine = { key, revision: 0, lineEnd: '\n' };
  shown = mine;
  fill(key, [], key === null ? '' : null);
  if (key === null) {
    appear('key');
    return;
  }
  // The editor appears with the answer. Before, it would cover the question for a token.
  try {
    await rights.whenKnown();
    requireAddress(key);
    if (!rights.mayRead(key)) {
      throw new Error('Your token gives no access to this key.');
    }
    const response = await ask(`${path(key)}?consistency=stale`, { timeout: 30000 });
    const bytes = new Uint8Array(await response.arrayBuffer());
    const session = Number(response.headers.get('Key-Session'));
    const clients = await clientsOf(session ? [session] : []);
    if (shown === mine) {
      appear('close');
      const ends = lifetimes.describe({ expiresAt: response.headers.get('Key-Expires-At'), session }, clients);
      showValue(key, Number(response.headers.get('ETag').replaceAll('"', '')), bytes, ends);
    }
  } catch (failure) {
    if (shown === mine) {
      appear('close');
      say(byId('editor-note'), failure.status === 404 ? 'There is no such key.' : failure.message);
    }
  }
}

function appear(focused) {
  if (!byId('editor').open) {
    byId('editor').showModal();
  }
  byId(focused).focus();
}

// The server judges keys. But a browser rewrites a path with such a part before the server sees it.
function requireAddress(key) {
  if (key === '' || key.split('/').some(part => part === '.' || part === '..')) {
    throw new Error(key === '' ? 'A key has at least one character.' : 'No part of a key can be . or ..');
  }
}

function requireWritable(key) {
  if (rights.areKnown() && !rights.mayWrite(key)) {
    const prefixes = rights.writable().map(prefix => `“${prefix}”`).join(' or ');
    throw new Error(prefixes ? `Your token may write only keys that begin with ${prefixes}.` : 'You may no longer change keys.');
  }
}

function showValue(key, revision, bytes, ends) {
  const text = editable(bytes);
  shown = { key, revision, lineEnd: text?.lineEnd ?? '\n', hasLifetime: ends.length > 0, fixedBytes: text === null ? bytes : null };
  const life = shown.hasLifetime ? [' ', ...ends, '.'] : [];
  const why = text === null ? ' The value is no text, or too long to be edited here.' : '';
  const readOnly = rights.mayWrite(key) ? '' : ' You may only read this key.';
  fill(key, [`${size(bytes.length)}, revision ${whole(revision)}.`, ...life, why, readOnly], text === null ? null : text.text);
  if (text === null) {
    byId('bytes').textContent = hex(bytes);
    byId('bytes').hidden = false;
  } else {
    byId('value').focus();
  }
}

function reason(failure) {
  if (failure.type === 'precondition' && shown.revision === 0) {
    return 'There is such a key already. Close this, and open it in the list.';
  }
  if (failure.type === 'precondition' && shown.hasLifetime) {
    return 'This key has ended, or somebody else changed it meanwhile. Close it and look in the list.';
  }
  if (failure.type === 'precondition') {
    return 'Somebody else changed this key meanwhile. Close it and open it again to see its value.';
  }
  if (failure.status === 403) {
    return `Not changed: ${failure.message}`;
  }
  return !failure.status || failure.isUnknown
    ? `Nobody knows whether this was done: close it and look. ${failure.message}`
    : `Not changed: ${failure.message}`;
}

async function change(method, key, body) {
  const condition = shown.revision === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${shown.revision}"` };
  const headers = { ...condition, 'Idempotency-Key': idempotencyKey() };
  const query = method === 'PUT' ? lifetimes.query() : '';
  const mine = shown;
  say(byId('editor-note'), '');
  try {
    await ask(path(key) + query, { method, body, headers, timeout: 30000 });
    if (shown === mine) {
      byId('editor').close();
    }
  } catch (failure) {
    if (shown === mine) {
      say(byId('editor-note'), reason(failure));
    }
  }
}

byId('change').addEventListener('submit', submitted => {
  submitted.preventDefault();
  const key = shown.key ?? byId('key').value;
  try {
    requireAddress(key);
    requireWritable(key);
  } catch (wrong) {
    say(byId('editor-note'), wrong.message);
    byId('key').focus();
    return;
  }
  if (!byId('save').hidden) {
    change('PUT', key, shown.fixedBytes ?? encoded(byId('value').value, shown.lineEnd));
  }
});

// Asks once more, in the same place, so that the keyboard stays where it is.
byId('delete').addEventListener('click', () => {
  if (byId('delete').textContent === 'Delete') {
    byId('delete').textContent = 'Delete it for good';
  } else {
    change('DELETE', shown.key);
  }
});

byId('close').addEventListener('click', () => {
  if (byId('close').textContent !== 'Close' || !holdsAnEdit()) {
    byId('editor').close();
  }
});

// Browsers let a page refuse the event 'cancel' only once in a row.
addEventListener('keydown', pressed => {
  if (pressed.key === 'Escape' && holdsAnEdit()) {
    pressed.preventDefault();
  }
});
byId('editor').addEventListener('cancel', cancelled => {
  if (holdsAnEdit()) {
    cancelled.preventDefault();
  }
});
byId('editor').addEventListener('close', () => {
  shown = { key: null, revision: 0, lineEnd: '\n' };
});
