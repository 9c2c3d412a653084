// What the caller may read and write. The server decides that, and logs and counts each refusal. So the page asks for nothing else.

import { grants } from './caller.js';

// Sorted, so a prefix stands before the longer prefixes that it covers.
function granted(field, hasRole) {
  return [...new Set(grants().filter(each => hasRole(each.role)).flatMap(each => each[field] ?? []))].sort();
}

export function readable() {
  return granted('prefix', () => true);
}

export function writable() {
  return granted('prefix', role => role !== 'read');
}

// A role for "orders" covers that exact name beside the prefix "orders/". The server also lists such a name as a prefix.
export function readableNames() {
  return granted('name', () => true);
}

export function writableNames() {
  return granted('name', role => role !== 'read');
}

export function hasPrefixes() {
  return readable().some(prefix => prefix !== '');
}

export function isAdmin() {
  return granted('prefix', role => role === 'admin').includes('');
}

// That includes the metrics, and all jobs, locks and sessions.
export function mayReadAll() {
  return mayRead('');
}

// Both take a key, the beginning of keys, or the id of a job.
export function mayRead(name) {
  return readableNames().includes(name) || readable().some(prefix => name.startsWith(prefix));
}

export function mayWrite(name) {
  return writableNames().includes(name) || writable().some(prefix => name.startsWith(prefix));
}
