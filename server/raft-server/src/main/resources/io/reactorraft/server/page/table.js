// Fills a section with a table of jobs, locks or sessions. The roles are spelled out, because narrow screens lay a table out as a grid.

import { read } from './caller.js';
import { PagedList, queryOf } from './list.js';
import { mayReadAll } from './rights.js';
import { byId, element, isolated, whole } from './text.js';

// On such a screen, style.css gives each cell a line of its own.
const NARROW = matchMedia('(max-width: 47.99rem)');
const NARROW_PAGE = 10;

export function actionsCell(buttons) {
  return element('td', { role: 'cell', class: 'actions' }, ...buttons);
}

function row(kind, item) {
  const [[, name], ...others] = Object.entries(kind.columns);
  return element(
    'tr',
    { role: 'row', 'data-name': kind.idOf(item) },
    element('th', { role: 'rowheader', scope: 'row' }, isolated(name(item))),
    ...others.map(([label, texts]) => element('td', { role: 'cell', 'data-label': label }, ...[texts(item)].flat().map(isolated))),
    ...(kind.actions ? [actionsCell(kind.actions(item))] : []),
  );
}

function note(kind, shown, total) {
  if (total === 0) {
    return kind.none[mayReadAll() ? 0 : 1];
  }
  return shown === total ? '' : `This shows ${whole(shown)} of ${whole(total)}.`;
}

// kind.noun: the section's id, the end of the path, and the answer's field. kind.columns: by their titles, functions that answer an item's
// lines. kind.none: what to say of an empty list, to a caller who sees everything and to any other.
export function table(kind) {
  const { noun } = kind;
  const search = element('input', { id: `${noun}-search`, type: 'search', autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false' });
  const form = element('p', { class: 'search', hidden: '' }, element('label', { for: search.id }, kind.searched), search);
  const titles = [...Object.keys(kind.columns), ...(kind.actions ? [element('span', { class: 'spoken' }, 'Actions')] : [])];
  const head = element('tr', { role: 'row' }, ...titles.map(title => element('th', { role: 'columnheader', scope: 'col' }, title)));
  byId(noun).append(
    form,
    element(
      'table',
      { role: 'table', 'aria-labelledby': `${noun}-title` },
      element('thead', { role: 'rowgroup' }, head),
      element('tbody', { role: 'rowgroup', class: 'rows' }),
    ),
    element('p', { class: 'note' }),
  );
  const list = new PagedList(byId(noun), {
    noun,
    turnTo: place => list.moveTo(place),
    async read(place, signal) {
      const query = queryOf(place, 'search', NARROW.matches ? NARROW_PAGE : undefined);
      const { [noun]: items, total, more } = await read(`v1/${noun}?${query}`, { signal });
      form.hidden = total === 0 && place.prefix === '' && search !== document.activeElement;
      return { rows: items.map(item => row(kind, item)), note: note(kind, items.length, total), next: more ? kind.idOf(items.at(-1)) : null };
    },
  });
  search.addEventListener('input', () => list.moveTo({ prefix: search.value.trim(), after: null }));
  return list;
}
