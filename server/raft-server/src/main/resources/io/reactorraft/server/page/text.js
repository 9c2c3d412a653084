// Makes elements and text. What users wrote only ever becomes a text node: none of it can turn into markup.

export function element(name, attributes = {}, ...children) {
  const made = document.createElement(name);
  for (const [attribute, value] of Object.entries(attributes)) {
    if (value !== null) {
      made.setAttribute(attribute, value);
    }
  }
  made.append(...children);
  return made;
}

export function button(label, attributes, onClick) {
  const made = element('button', { type: 'button', ...attributes }, label);
  made.addEventListener('click', onClick);
  return made;
}

function updated(present, wanted) {
  if (!present || present.isEqualNode(wanted)) {
    return present ?? wanted;
  }
  if (!wanted.matches('tr, li, .actions')) {
    return wanted;
  }
  present.className = wanted.className;
  renew(present, [...wanted.children]);
  return present;
}

// Puts these elements into a parent, and leaves those alone that look the same: people may be reading, selecting or clicking there. An
// element is recognized by its data-name, or else by its place.
export function renew(parent, wanted) {
  const identity = (each, place) => each.dataset.name ?? place;
  const present = new Map([...parent.children].map((each, place) => [identity(each, place), each]));
  const next = wanted.map((each, place) => updated(present.get(identity(each, place)), each));
  const heir = next.find((each, place) => present.get(identity(each, place)) === document.activeElement);
  [...parent.children].filter(each => !next.includes(each)).forEach(each => each.remove());
  next.forEach((each, place) => {
    if (parent.children[place] !== each) {
      parent.insertBefore(each, parent.children[place] ?? null);
    }
  });
  heir?.focus({ preventScroll: true });
}

export function byId(id) {
  return document.getElementById(id);
}

// Writes only what differs, so that screen readers are not told the same again, and a selection stays.
export function say(where, text) {
  if (where.textContent !== text) {
    where.textContent = text;
  }
}

// Characters that a reader cannot see, or that turn the order of others around.
const UNSEEN = /[\p{C}\p{Zl}\p{Zp}]|(?! )\p{Zs}/gu;

// The text with its unseen characters spelled out, each in an element of its own.
export function visible(text) {
  const shown = document.createDocumentFragment();
  let from = 0;
  for (const found of text.matchAll(UNSEEN)) {
    shown.append(text.slice(from, found.index));
    const code = found[0].codePointAt(0).toString(16).toUpperCase().padStart(4, '0');
    shown.append(element('span', { class: 'unseen' }, `U+${code}`));
    from = found.index + found[0].length;
  }
  shown.append(text.slice(from));
  return shown;
}

// A user's text among other text, whose direction it must not turn.
export function isolated(text) {
  return element('bdi', {}, visible(text));
}

const MOMENT = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'long' });
const WHOLE = new Intl.NumberFormat('en');
const SHORT = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

export function whole(number) {
  return WHOLE.format(number);
}

export function short(number) {
  return number >= 1000 ? WHOLE.format(Math.round(number)) : SHORT.format(number);
}

export function size(bytes) {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let amount = bytes;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit++;
  }
  return `${short(amount)} ${amount === 1 && unit === 0 ? 'byte' : units[unit]}`;
}

export function duration(seconds) {
  if (seconds < 1) {
    return `${short(seconds * 1000)} ms`;
  }
  return seconds < 120 ? `${short(seconds)} s` : `${whole(Math.round(seconds / 60))} min`;
}

// A time that somebody has set, without rounding: 24 h, or 1 min 30 s.
export function period(seconds) {
  const parts = { h: Math.floor(seconds / 3600), min: Math.floor(seconds / 60) % 60, s: Number((seconds % 60).toFixed(3)) };
  return Object.entries(parts).filter(([, amount]) => amount > 0).map(([unit, amount]) => `${whole(amount)} ${unit}`).join(' ') || '0 s';
}

// A year beyond 9999 stays as the server wrote it.
export function moment(time) {
  return Number.isNaN(Date.parse(time)) ? time : MOMENT.format(new Date(time));
}

export function clock(time) {
  return new Date(time).toLocaleTimeString('en-GB');
}
