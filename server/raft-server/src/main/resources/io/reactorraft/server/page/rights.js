// What the caller may read and write. The server decides that, and logs and counts each refusal. So the page asks for nothing else.

import { grants } from './caller.js';

// Sorted, so a prefix stands before the longer prefixes that it covers.
function prefixes(hasRole) {
  return [...new Set(grants().filter(each => hasRole(each.role)).map(each => each.prefix))].sort();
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

export function isAdmin() {
  return prefixes(role => role === 'admin').includes('');
}

// That includes the metrics, and all jobs, locks and sessions.
export function mayReadAll() {
  return mayRead('');
}

// Both take a key, the beginning of keys, or the id of a job.
export function mayRead(name) {
  return readable().some(prefix => name.startsWith(prefix));
}

export function mayWrite(name) {
  return writable().some(prefix => name.startsWith(prefix));
}
