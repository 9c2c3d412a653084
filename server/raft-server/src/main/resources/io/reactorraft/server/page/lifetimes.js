// Says when a key ends, and has the editor's fields that set, keep or remove a lifetime.

import { byId, element, moment, visible } from './text.js';

const FIELDS = ['lifetime', 'ttl', 'ttl-unit'];

// The parts of a sentence, and none for a key that stays. A countdown would depend on this machine's clock.
export function describe({ expiresAt, session }, clients) {
  if (expiresAt) {
    return [`Expires on ${moment(expiresAt)}`];
  }
  if (!session) {
    return [];
  }
  const client = clients.get(session);
  return [`Ends with session ${session}`, ...(client ? [' of ', element('bdi', { class: 'client' }, visible(client))] : [])];
}

function showTimeToLive() {
  const isWanted = byId('lifetime').value === 'ttl';
  byId('ttl-field').hidden = !isWanted;
  byId('ttl').disabled = !isWanted; // or the browser would demand a number in a hidden field
}

// The first choice leaves the key's lifetime as it is. If the key has lost its lifetime, that choice is no answer.
export function offer({ hasLifetime, lostLifetime }) {
  const choices = hasLifetime
    ? { keep: 'Keep it', ttl: 'Set a new time to live', none: 'Remove it: the key stays' }
    : { ...(lostLifetime ? { unanswered: 'Choose…' } : {}), none: 'None: the key stays', ttl: 'Set a time to live' };
  byId('lifetime').replaceChildren(...Object.entries(choices).map(([value, text]) => element('option', { value }, text)));
  byId('lifetime').selectedIndex = 0;
  byId('ttl').value = '';
  byId('ttl-unit').value = 'm';
  showTimeToLive();
}

// What somebody has chosen, or null if the lifetime is to stay as it is.
export function edit() {
  return byId('lifetime').selectedIndex > 0 ? Object.fromEntries(FIELDS.map(id => [id, byId(id).value])) : null;
}

export function restore(chosen) {
  Object.entries(chosen ?? {}).forEach(([id, value]) => { byId(id).value = value; });
  showTimeToLive();
}

// For a PUT. A key without a lifetime gets no parameter, since the first use of ttl rules out a rollback to a release without it.
export function query() {
  const choice = byId('lifetime').value;
  if (choice === 'none') {
    return '';
  }
  return `?${new URLSearchParams({ ttl: choice === 'keep' ? 'keep' : `${byId('ttl').valueAsNumber}${byId('ttl-unit').value}` })}`;
}

byId('lifetime').addEventListener('change', showTimeToLive);
