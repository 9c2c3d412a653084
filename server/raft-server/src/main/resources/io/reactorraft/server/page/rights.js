// What the caller may read and write. The server decides that, and logs and counts each refusal. So the page asks for nothing else.

import { ask } from './server.js';

const changes = new EventTarget();

// The answer of /v1/access. It is null before the first answer, and while the page waits for a token.
let access = null;
let validity = new AbortController();

function set(next) {
  if (JSON.stringify(next) !== JSON.stringify(access)) {
    access = next;
    validity.abort();
    validity = new AbortController();
    changes.dispatchEvent(new Event('change'));
  }
}

export async function update(timeout) {
  set(await (await ask('v1/access', { timeout })).json());
}

export function forget() {
  set(null);
}

// The options are those of addEventListener.
export function onChange(listener, options) {
  changes.addEventListener('change', listener, options);
}

// A signal for a request that the present rights allow, and that must not be repeated with the next token.
export function untilChange() {
  return validity.signal;
}

export function areKnown() {
  return access !== null;
}

export async function whenKnown() {
  if (!areKnown()) {
    await new Promise(resolve => onChange(resolve, { once: true }));
  }
}

// Sorted, so a prefix stands before the longer prefixes that it covers.
function prefixes(hasRole) {
  return [...new Set((access?.prefixes ?? []).filter(each => hasRole(each.role)).map(each => each.prefix))].sort();
}

export function readable() {
  return prefixes(() => true);
}

export function writable() {
  return prefixes(role => role !== 'read');
}

export function hasPrefixes() {
  return readable().some(prefix => prefix !== '');
}

// That includes the metrics, and all locks and sessions.
export function mayReadAll() {
  return mayRead('');
}

// Both take a key, or the beginning of keys.
export function mayRead(name) {
  return readable().some(prefix => name.startsWith(prefix));
}

export function mayWrite(name) {
  return writable().some(prefix => name.startsWith(prefix));
}
