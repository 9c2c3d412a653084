// The folder, the page of keys and the open key stand behind the # of the address, so that people can keep a link or send it.

import * as rights from './rights.js';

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

export function place() {
  const given = new URLSearchParams(location.hash.slice(1).replaceAll('+', '%2B'));
  const key = given.get('key') || null;
  return { prefix: given.get('prefix') ?? (key === null ? '' : prefixFor(key)), after: given.get('after') || null, key };
}

// Neither a step of the history, nor an event.
export function showAddress(now) {
  history.replaceState(null, '', addressOf(now));
}
