// A list that is searched, and read a page at a time, as this member has it.

import { button, element, renew, say } from './text.js';

const PAGE = 50;

// The place's prefix is what somebody searches for, and is sent as this parameter.
export function queryOf({ prefix, after }, parameter = 'prefix', limit = PAGE) {
  const search = prefix === '' ? {} : { [parameter]: prefix };
  return new URLSearchParams({ ...search, ...(after === null ? {} : { after }), limit, consistency: 'stale' });
}

export class PagedList {
  #section;
  #source;
  #rows;
  #note;
  #paging = element('p', { class: 'buttons paging' });
  #place = { prefix: '', after: null };
  #shownPlace = null;
  #shownVersion = null;
  #reading = null;

  // The server only pages forward. So this remembers, for each page that was turned to, where the page before begins.
  #earlier = new Map();

  // The section has the elements .rows and .note. source.read(place, signal) resolves to { rows, note, next }, where next is the
  // 'after' of the following page, or null. source.turnTo(place) has to end in a call of moveTo.
  constructor(section, source) {
    this.#section = section;
    this.#source = source;
    this.#rows = section.querySelector('.rows');
    this.#note = section.querySelector('.note');
    section.append(this.#paging);
  }

  get place() {
    return this.#place;
  }

  moveTo({ prefix, after }) {
    if (prefix === this.#place.prefix && after === this.#place.after) {
      return;
    }
    if (prefix !== this.#place.prefix) {
      this.#earlier.clear();
    }
    this.#place = { prefix, after };
    this.refresh().catch(() => {}); // the note says why, and the next look gives the verdict
  }

  // Reads the list, unless this version of it is shown. Fails only if the member does not answer.
  async refresh(version = null) {
    if (version !== null && version === this.#shownVersion) {
      return;
    }
    this.#shownVersion = null;
    this.#reading?.abort();
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    try {
      const page = await this.#source.read(this.#place, signal);
      // A row or a button must not go away between the press and the release of a click.
      if (!signal.aborted && !(this.#shownPlace === this.#place && this.#section.matches(':active'))) {
        this.#show(page);
        this.#shownVersion = version;
      }
    } catch (failure) {
      if (signal.aborted) {
        return;
      }
      // One lost answer must not cost people their place in the list. The look marks its rows as old.
      if (!failure.isSilence || this.#shownPlace !== this.#place) {
        this.#show({ rows: [], note: failure.message, next: null });
      }
      if (failure.isSilence) {
        throw failure;
      }
    }
  }

  clear() {
    this.#reading?.abort();
    this.#earlier.clear();
    this.#place = { prefix: '', after: null };
    this.#shownPlace = null;
    this.#shownVersion = null;
    this.#section.querySelector('input').value = '';
    [this.#rows, this.#note, this.#paging].forEach(part => part.replaceChildren());
  }

  #show({ rows, note, next }) {
    const hasMoved = this.#shownPlace !== null && this.#shownPlace !== this.#place;
    const hadFocus = [this.#rows, this.#paging].some(part => part.contains(document.activeElement));
    this.#shownPlace = this.#place;
    renew(this.#rows, rows);
    say(this.#note, note);
    renew(this.#paging, this.#buttons(next));
    if (hasMoved) {
      this.#showTop(hadFocus);
    }
  }

  #showTop(takesFocus) {
    this.#rows.scrollTop = 0;
    if (this.#section.getBoundingClientRect().top < 0) {
      this.#section.scrollIntoView();
    }
    if (takesFocus) {
      (this.#rows.querySelector('a') ?? this.#section.querySelector('h2')).focus({ preventScroll: true });
    }
  }

  #buttons(next) {
    const { prefix, after } = this.#place;
    const turn = (label, to) => button(`${label} ${this.#source.noun}`, { 'data-name': label, 'data-to': `${prefix} ${to}` }, () => {
      if (label === 'Next' && this.#shownPlace.after !== to) {
        this.#earlier.set(to, this.#shownPlace.after);
      }
      this.#source.turnTo({ prefix, after: to });
    });
    return [
      ...(after === null ? [] : [turn('First', null)]),
      ...(this.#earlier.has(after) ? [turn('Previous', this.#earlier.get(after))] : []),
      ...(next === null ? [] : [turn('Next', next)]),
    ];
  }
}
