// Lists keys as this member has them, so also without a leader, and lists them anew when one of them changes. Values may be
// passwords, so the list has none.

import { addressOf, folderOf, place, showAddress } from './address.js';
import { clientsOf } from './clients.js';
import * as editor from './editor.js';
import * as lifetimes from './lifetimes.js';
import * as rights from './rights.js';
import { ask, events, pause } from './server.js';
import { byId, element, say, size, visible, whole } from './text.js';

const PAGE = 50;
const BETWEEN_LISTS = 1000;

// Where listing takes long, most of the time is left to others.
const REST = 9;

// A member that is cut off ends a new watch within a second, so a watch that lasts longer is current.
const CURRENT_AFTER = 3000;

let after = null;
let listing = null;

// Of the sessions of the keys that were listed last.
let clients = new Map();

function prefix() {
  return byId('prefix').value;
}

function query() {
  const asked = new URLSearchParams({ prefix: prefix(), fold: true, limit: PAGE, consistency: 'stale' });
  if (after !== null) {
    asked.set('after', after);
  }
  return asked;
}

function nameOf(entry) {
  return entry.folder ?? entry.key;
}

function about(entry) {
  if ('key' in entry) {
    return `${size(entry.bytes)}, revision ${whole(entry.revision)}`;
  }
  const kind = entry.folder.endsWith('/') ? 'folder' : 'keys that begin like this';
  if (!rights.hasPrefixes()) {
    return kind;
  }
  if (rights.mayWrite(entry.folder)) {
    return `${kind}, read and write`;
  }
  return `${kind}, ${rights.writable().some(each => each.startsWith(entry.folder)) ? 'partly read-only' : 'read-only'}`;
}

function item(entry) {
  const name = nameOf(entry);
  const isFolder = 'folder' in entry;
  const href = addressOf(isFolder ? { prefix: name } : { key: name });
  const ends = lifetimes.describe(entry, clients);
  return element(
    'li',
    {},
    element('a', { href, class: isFolder ? 'folder' : 'key', 'data-name': name }, visible(name.slice(folderOf(prefix()).length))),
    element('span', { class: 'about' }, about(entry)),
    ...(ends.length === 0 ? [] : [element('span', { class: 'about lifetime' }, ...ends)]),
  );
}

function showFolders() {
  const parts = folderOf(prefix()).split('/').slice(0, -1);
  const links = parts.map((part, i) => element('a', { href: addressOf({ prefix: `${parts.slice(0, i + 1).join('/')}/` }) }, visible(`${part}/`)));
  byId('folders').replaceChildren(element('a', { href: addressOf({}) }, rights.mayReadAll() ? 'All keys' : 'Your folders'), ...links);
  byId('folders').hidden = rights.mayReadAll() ? parts.length === 0 : prefix() === '';
}

function show(page) {
  const list = byId('key-list');
  const focused = list.contains(document.activeElement) ? document.activeElement.dataset.name : null;
  list.replaceChildren(...page.entries.map(item));
  [...list.querySelectorAll('a')].find(link => link.dataset.name === focused)?.focus();
  const where = prefix() === '' ? '' : ' that begin like this';
  say(byId('keys-note'), page.entries.length === 0 ? `There are no${after === null ? '' : ' further'} keys${where}.` : '');
  byId('first-page').hidden = after === null;
  byId('next-page').hidden = !page.more;
  byId('next-page').onclick = () => go(nameOf(page.entries.at(-1)));
}

// The server lists nothing above or beside a token's prefixes, so the page shows the prefixes themselves there.
function showOwnPrefixes() {
  const entries = rights.readable().filter(each => each.startsWith(prefix())).map(folder => ({ folder }));
  show({ entries, more: false });
  say(byId('keys-note'), entries.length === 0 ? 'Your token gives no access to keys that begin like this.' : 'Your token gives access to:');
  byId('keys-old').hidden = true;
}

// What the name of a new key begins with, or undefined if the caller may write none of the keys that are listed here.
function beginningOfNewKey() {
  const folder = folderOf(prefix());
  return rights.mayWrite(folder) ? folder : rights.writable().find(each => prefix().startsWith(each) || each.startsWith(prefix()));
}

// Completes with the next change, or when the stream ends; the list is read anew then, which mends whatever was missed.
async function changed(revision, signal) {
  const asked = new URLSearchParams({ prefix: prefix(), from: revision + 1 });
  const current = setTimeout(() => { byId('keys-old').hidden = true; }, CURRENT_AFTER);
  try {
    for await (const event of events(`v1/watch?${asked}`, signal)) {
      byId('keys-old').hidden = event.type !== 'no-leader';
      return;
    }
  } finally {
    clearTimeout(current);
  }
}

async function list(signal) {
  while (!signal.aborted) {
    const began = performance.now();
    try {
      const page = await (await ask(`v1/kv?${query()}`, { signal })).json();
      const found = await clientsOf(page.entries.flatMap(entry => entry.session ?? []), clients, signal);
      if (signal.aborted) {
        return;
      }
      clients = found;
      show(page);
      const took = performance.now() - began;
      await changed(page.revision, signal);
      await pause(Math.max(BETWEEN_LISTS, REST * took));
    } catch (failure) {
      if (signal.aborted) {
        return;
      }
      if (failure.field === 'prefix') {
        show({ entries: [], more: false });
        say(byId('keys-note'), failure.message);
        return;
      }
      say(byId('keys-note'), failure.status ? failure.message : 'The keys cannot be listed now.');
      await pause(BETWEEN_LISTS);
    }
  }
}

function go(to) {
  after = to;
  listing?.abort();
  if (!rights.areKnown()) {
    return;
  }
  showFolders();
  byId('new-key').hidden = beginningOfNewKey() === undefined;
  if (rights.mayRead(prefix())) {
    listing = new AbortController();
    list(listing.signal);
  } else {
    showOwnPrefixes();
  }
}

function followAddress(wanted) {
  if (editor.holdsAnEdit()) {
    showAddress({ prefix: prefix() });
    return;
  }
  if (wanted !== prefix()) {
    byId('prefix').value = wanted;
    go(null);
  }
  editor.show(place().key);
}

// A key that is opened from the list leaves the list as it is.
function wantedPrefix(isFirst) {
  const { prefix: given, key } = place();
  if (key === null) {
    return given;
  }
  if (!isFirst && key.startsWith(prefix()) && rights.mayRead(prefix())) {
    return prefix();
  }
  const folder = folderOf(key);
  return rights.mayRead(folder) ? folder : rights.readable().find(each => key.startsWith(each)) ?? folder;
}

// Until the signal aborts.
export function follow(signal) {
  signal.addEventListener('abort', () => listing?.abort());
  rights.onChange(() => go(null), { signal });
  go(after);
}

byId('search').addEventListener('submit', submitted => submitted.preventDefault());
byId('prefix').addEventListener('input', () => {
  showAddress({ prefix: prefix() });
  go(null);
});
byId('first-page').addEventListener('click', () => go(null));
byId('new-key').addEventListener('click', () => editor.create(beginningOfNewKey()));
byId('editor').addEventListener('close', () => {
  if (!byId('editor').open) {
    showAddress({ prefix: prefix() });
  }
});
addEventListener('hashchange', () => followAddress(wantedPrefix(false)));
rights.onChange(() => { byId('prefix').value = wantedPrefix(true); }, { once: true });
rights.onChange(() => clients.clear());
editor.show(place().key);
