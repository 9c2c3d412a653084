// Lists the keys that the address names. Values may be passwords, so the list has none.

import { addressOf, claimAddress, folderOf, place, showAddress, undoAddress } from './address.js';
import * as caller from './caller.js';
import { clientsOf } from './clients.js';
import * as editor from './editor.js';
import * as lifetimes from './lifetimes.js';
import { PagedList, queryOf } from './list.js';
import * as question from './question.js';
import * as rights from './rights.js';
import { byId, element, isolated, renew, size, visible, whole } from './text.js';

// Of the sessions of the keys that were listed last.
let clients = new Map();

function nameOf(entry) {
  return entry.folder ?? entry.key;
}

function about(entry) {
  if ('revision' in entry) {
    return `${size(entry.bytes)}, revision ${whole(entry.revision)}`;
  }
  if ('key' in entry) {
    return `key, ${rights.mayWrite(entry.key) ? 'read and write' : 'read-only'}`;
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

// A key that is opened from the list leaves the list as it is.
function item(entry, listed) {
  const name = nameOf(entry);
  const isFolder = 'folder' in entry;
  const href = addressOf(isFolder ? { prefix: name } : { ...listed, key: name });
  const ends = lifetimes.describe(entry, clients);
  return element(
    'li',
    { 'data-name': name },
    element('a', { href, class: isFolder ? 'folder' : 'key' }, visible(name.slice(folderOf(listed.prefix).length))),
    element('span', { class: 'about' }, about(entry)),
    ...(ends.length === 0 ? [] : [element('span', { class: 'about lifetime' }, ...ends)]),
  );
}

// The server lists nothing above or beside a token's prefixes, so the page shows the prefixes themselves there.
function ownPrefixes(listed) {
  const rows = [...rights.readableNames(), ...rights.readable()].sort()
    .filter(each => each.startsWith(listed.prefix))
    .map(each => item(each.endsWith('/') ? { folder: each } : { key: each }, listed));
  const note = rows.length === 0 ? 'Your token gives no access to keys that begin like this.' : 'Your token gives access to:';
  return { rows, note, next: null };
}

async function read(listed, signal) {
  if (!rights.mayRead(listed.prefix)) {
    return ownPrefixes(listed);
  }
  const { entries, more } = await caller.read(`v1/kv?${queryOf(listed)}&fold=true`, { signal });
  const found = await clientsOf(entries.flatMap(entry => entry.session ?? []), clients, signal);
  signal.throwIfAborted();
  clients = found;
  const none = `There are no${listed.after === null ? '' : ' further'} keys${listed.prefix === '' ? '' : ' that begin like this'}.`;
  return { rows: entries.map(entry => item(entry, listed)), note: entries.length === 0 ? none : '', next: more ? nameOf(entries.at(-1)) : null };
}

const list = new PagedList(byId('keys'), { noun: 'keys', read, turnTo: next => { location.hash = addressOf(next); } });

function showFolders(prefix) {
  const parts = folderOf(prefix).split('/').slice(0, -1);
  const links = parts.map((part, i) => element('a', { href: addressOf({ prefix: `${parts.slice(0, i + 1).join('/')}/` }) }, visible(`${part}/`)));
  renew(byId('folders'), [element('a', { href: addressOf({}) }, rights.mayReadAll() ? 'All keys' : 'Your folders'), ...links]);
  byId('folders').hidden = rights.mayReadAll() ? parts.length === 0 : prefix === '';
}

// What the name of a new key begins with, or undefined if the caller may write none of the keys that are listed here.
function beginningOfNewKey() {
  const { prefix } = list.place;
  const folder = folderOf(prefix);
  return rights.mayWrite(folder) ? folder : rights.writable().find(each => prefix.startsWith(each) || each.startsWith(prefix));
}

function moveTo(listed) {
  byId('keys-done').replaceChildren();
  list.moveTo(listed);
  showFolders(listed.prefix);
  byId('new-key').hidden = beginningOfNewKey() === undefined;
}

// The caller must be known.
export function followAddress() {
  const wanted = place();
  byId('prefix').value = wanted.prefix;
  moveTo(wanted);
  editor.show(wanted.key);
}

// The keys are listed again only if the store has another version.
export function refresh(version) {
  return list.refresh(version);
}

export function clear() {
  list.clear();
  clients = new Map();
  ['folders', 'keys-done'].forEach(id => byId(id).replaceChildren());
}

// The key may lie outside the folder or the page that is listed, so the list alone may not show the change.
editor.onChanged((key, isDeleted) => {
  const name = isDeleted ? isolated(key) : element('a', { href: addressOf({ key }) }, isolated(key));
  byId('keys-done').replaceChildren(isDeleted ? 'Deleted ' : 'Saved ', name, '.');
});

byId('prefix').addEventListener('input', () => {
  const listed = { prefix: byId('prefix').value, after: null };
  moveTo(listed);
  showAddress(listed);
});
byId('new-key').addEventListener('click', () => {
  byId('keys-done').replaceChildren();
  editor.create(beginningOfNewKey());
});

// Opening a key is no step of the history. With a modifier key, the browser opens another window.
byId('keys').addEventListener('click', clicked => {
  const link = clicked.target.closest('a[href*="key="]');
  if (link !== null && !(clicked.ctrlKey || clicked.metaKey || clicked.shiftKey || clicked.altKey)) {
    clicked.preventDefault();
    showAddress(place(link.hash));
    followAddress();
  }
});

// Unlike hashchange, this also comes between two steps whose addresses are hidden.
addEventListener('popstate', () => {
  if (question.isOpen() || editor.holdsAnEdit()) {
    undoAddress();
    return;
  }
  claimAddress();
  if (caller.id() !== null) {
    followAddress();
  }
});
