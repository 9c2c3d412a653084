// The folder, the page of keys and the open key stand behind the # of the address, so that people can keep a link or send it. These
// names belong to a caller. A page cannot delete steps of the browser's history, so each step notes whose it is.

import * as caller from './caller.js';
import * as rights from './rights.js';

// What stood behind the # when the page last accepted or wrote the address.
let accepted = '';

export function folderOf(name) {
  return name.slice(0, name.lastIndexOf('/') + 1);
}

// The prefix that is listed behind an open key, unless the address names another prefix.
function prefixFor(key) {
  const folder = folderOf(key);
  return rights.mayRead(folder) ? folder : rights.readable().find(each => key.startsWith(each)) ?? folder;
}

export function addressOf({ prefix, after, key }) {
  const text = Object.entries({ prefix: key && prefix === prefixFor(key) ? '' : prefix, after, key })
    .filter(([, value]) => value)
    .map(([name, value]) => `${name}=${encodeURIComponent(value.toWellFormed()).replaceAll('%2F', '/')}`)
    .join('&');
  return `#${text || 'prefix='}`;
}

export function place(hash = location.hash) {
  const given = new URLSearchParams(hash.slice(1).replaceAll('+', '%2B'));
  const key = given.get('key') || null;
  return { prefix: given.get('prefix') ?? (key === null ? '' : prefixFor(key)), after: given.get('after') || null, key };
}

// Neither a step of the history, nor an event.
function write(state, hash) {
  accepted = hash;
  history.replaceState(state, '', location.pathname + location.search + hash);
}

export function showAddress(now) {
  write({ owner: caller.id() }, addressOf(now));
}

export function undoAddress() {
  write({ owner: caller.id() }, accepted);
}

// Leaves in the address only what the present caller may see. A step without an owner is a link that somebody has just followed, and
// is for whoever signs in. The prompt hides the address of any other step, and only its owner gets it back.
export function claimAddress() {
  const { owner, hidden = location.hash } = history.state ?? {};
  if (caller.id() !== null) {
    write({ owner: caller.id() }, owner === undefined || owner === caller.id() ? hidden : '');
  } else if (owner !== undefined && caller.isAskedForToken()) {
    write({ owner, hidden }, '');
  }
}
