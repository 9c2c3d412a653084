// Reads and changes single keys.

import { ask } from './caller.js';
import { clientsOf } from './clients.js';
import * as lifetimes from './lifetimes.js';
import { PATIENCE_WITH_CHANGES } from './server.js';

// A value has up to 1 MiB, and the connection may be slow.
const PATIENCE_WITH_VALUES = 30000;

// Slashes stay, for a key's path is its text.
function path(key) {
  return `v1/kv/${key.split('/').map(encodeURIComponent).join('/')}`;
}

// The server judges keys. But a browser rewrites a path with such a part before the server sees it.
export function requireAddress(key) {
  if (key === '' || key.split('/').some(part => part === '.' || part === '..')) {
    throw new Error(key === '' ? 'A key has at least one character.' : 'No part of a key can be . or ..');
  }
}

// Proxies repeat a PUT whose answer was lost. With such a key it is still made once.
function idempotencyKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[6] = (bytes[6] & 0x0f) | 0x40;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  const digits = [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join('');
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}

// Resolves to { revision, bytes, ends }, where ends are the parts of a sentence about the lifetime. Null: there is no such key.
export async function read(key, consistency) {
  try {
    const { headers, bytes } = await ask(`${path(key)}?consistency=${consistency}`, { timeout: PATIENCE_WITH_VALUES });
    const revision = Number(/\d+/.exec(headers.get('ETag'))?.[0]); // a proxy that compresses makes the tag weak
    if (!revision) {
      throw new Error('The answer has no ETag. Perhaps a proxy has removed it.');
    }
    const session = Number(headers.get('Key-Session'));
    const clients = await clientsOf(session ? [session] : []);
    return { revision, bytes, ends: lifetimes.describe({ expiresAt: headers.get('Key-Expires-At'), session }, clients) };
  } catch (failure) {
    if (failure.type === 'not-found') {
      return null;
    }
    throw failure;
  }
}

// The change holds only if the key still has this revision. With 0, there must be no such key.
export async function change(key, revision, { method, query = '', body }) {
  const condition = revision === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${revision}"` };
  const headers = { ...condition, 'Idempotency-Key': idempotencyKey() };
  (await ask(path(key) + query, { method, body, headers, timeout: PATIENCE_WITH_CHANGES })).json();
}
