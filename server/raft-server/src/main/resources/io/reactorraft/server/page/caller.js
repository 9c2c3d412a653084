// Owns who is signed in. The token is kept here alone, and ends with the page. A request belongs to the caller who made it: when the
// caller or its rights change, the request is aborted, and its answer is never shown.

import { request } from './server.js';
import { byId, isolated, say } from './text.js';

const changes = new EventTarget();

let token = null;

// The answer of /v1/access. It is null before the first answer, and while the page asks for a token.
let access = null;
let validity = new AbortController();

function showCaller() {
  const name = access === null ? [] : [token === null ? 'Admitted as ' : 'Signed in as ', isolated(access.name)];
  const isLimited = grants().some(each => each.prefix !== '');
  byId('caller').replaceChildren(...name, access === null ? '' : ` (${isLimited ? 'roles by prefix' : access.role})`);
  byId('sign-out').hidden = token === null;
}

function change(nextToken, nextAccess) {
  token = nextToken;
  access = nextAccess;
  validity.abort();
  validity = new AbortController();
  showCaller();
  changes.dispatchEvent(new Event('change'));
}

function signOut(why) {
  say(byId('access-note'), why);
  byId('access').hidden = false;
  change(null, null);
  byId('token').focus();
}

export function onChange(listener) {
  changes.addEventListener('change', listener);
}

export function isAskedForToken() {
  return !byId('access').hidden;
}

// Null while the caller is not known. Behind a load balancer, a member of release 0.8 may answer, which tells only the name.
export function id() {
  return access?.id ?? access?.name ?? null;
}

export function grants() {
  return access?.prefixes ?? [];
}

// As request() of server.js, with the token.
export async function ask(path, { signal, headers, ...options } = {}) {
  const mine = validity.signal;
  try {
    return await request(path, {
      ...options,
      headers: token === null ? headers : { ...headers, Authorization: `Bearer ${token}` },
      signal: signal ? AbortSignal.any([mine, signal]) : mine,
    });
  } catch (failure) {
    if (failure.status === 401 && !mine.aborted) {
      const refusal = access === null ? 'The server refused that token.' : 'The server no longer accepts your token.';
      signOut(token === null ? '' : refusal);
    }
    throw failure;
  }
}

export async function read(path, options) {
  return (await ask(path, options)).json();
}

// Finds out who the caller is now, since the file of tokens may change at any time.
export async function identify(signal) {
  const now = await read('v1/access', { signal });
  if (JSON.stringify(now) !== JSON.stringify(access)) {
    change(token, now);
  }
}

byId('access').addEventListener('submit', submitted => {
  submitted.preventDefault();
  const typed = byId('token').value.trim();
  if (!/^[\x21-\x7e]+$/.test(typed)) {
    say(byId('access-note'), 'A token has no blanks, and only letters, digits and signs of ASCII.');
    return;
  }
  byId('token').value = '';
  byId('access').hidden = true;
  change(typed, null);
});

byId('sign-out').addEventListener('click', () => {
  history.replaceState(null, '', location.pathname + location.search); // the caller is done, so the address need not return
  signOut('');
});

// A browser may keep a page that was left in its memory, and show it to whoever presses Back.
addEventListener('pageshow', shown => {
  if (shown.persisted && token !== null) {
    signOut('');
  }
});
