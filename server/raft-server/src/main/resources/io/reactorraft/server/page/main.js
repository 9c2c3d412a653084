// Keeps the page up to date while somebody sees it. The requests of a look follow each other, so a window needs one connection.

import { claimAddress } from './address.js';
import * as caller from './caller.js';
import * as editor from './editor.js';
import * as figures from './figures.js';
import * as freshness from './freshness.js';
import { judge, judgeFailure } from './health.js';
import { jobs } from './jobs.js';
import * as keys from './keys.js';
import * as leadership from './leadership.js';
import { leaderships, locks, sessions } from './locks.js';
import * as members from './members.js';
import { parse } from './metrics.js';
import * as question from './question.js';
import * as rights from './rights.js';
import { button, byId, element, renew, say } from './text.js';

const TABLES = [jobs, locks, leaderships, sessions];
const NO_VERDICT = { level: 'unknown', verdict: 'Asking the member how it is', reason: '', todo: [] };

// The latest status, and the latest reading of the figures.
let status = null;
let reading = null;
let looking = null;

function tell({ level, verdict, reason, todo }) {
  byId('health').dataset.level = level;
  say(byId('verdict'), verdict);
  say(byId('reason'), reason);
  document.title = [...(level === 'unknown' ? [] : [verdict]), status?.clusterId ?? 'Reactor Raft'].join(' · ');
  byId('alarms').hidden = todo.length === 0;
  renew(byId('alarm-list'), todo.map(each => element(
    'li',
    {},
    element('strong', {}, `${each.title}: ${each.node}`),
    element('p', {}, each.advice),
    element('p', { class: 'message' }, each.message),
  )));
}

// Metrics are large, so a slow connection may have to do without them.
async function readSamples(signal) {
  const answer = rights.mayReadAll() ? await caller.ask('metrics', { signal }).catch(() => null) : null;
  return answer === null ? [] : parse(new TextDecoder().decode(answer.bytes));
}

async function look(signal) {
  await caller.identify(signal);
  const now = await caller.read('v1/status', { signal });
  const at = performance.now() / 1000;
  const isCurrent = await freshness.hasCaughtUp(now, signal);
  status = now;
  if (!isCurrent) {
    freshness.markOld(`${status.id} has not caught up with a leader`);
  }
  members.show(status);
  leadership.seen(status);
  tell(judge(status, isCurrent, figures.storeOf(reading?.samples ?? [])));
  byId('details').hidden = status.members.length === 0 || status.loading === true; // "There are no keys" would mislead
  if (status.loading) {
    return; // a read would wait for the data, and then pass for a member that does not answer
  }
  await keys.refresh(`${status.revision} ${isCurrent}`); // a member may have caught up since it told its revision
  for (const table of TABLES) {
    signal.throwIfAborted();
    await table.refresh();
  }
  signal.throwIfAborted();
  if (isCurrent) {
    freshness.markCurrent();
  }
  const next = { at, status, samples: await readSamples(signal) };
  signal.throwIfAborted();
  figures.update(reading, next);
  reading = next;
  tell(judge(status, isCurrent, figures.storeOf(reading.samples)));
}

function failed(failure) {
  const judgement = judgeFailure(failure, status);
  tell(judgement);
  unwatched(judgement.verdict);
}

function unwatched(why) {
  if (status !== null) {
    freshness.markOld(why);
    leadership.unwatched();
  }
}

async function keepLooking(signal) {
  while (!signal.aborted) {
    await look(signal).catch(failure => signal.aborted || failed(failure));
    if (!signal.aborted) {
      await freshness.untilNextLook();
    }
  }
}

// While the page asks for a token it sends nothing, because the server logs each refusal.
function restart() {
  looking?.abort();
  tell(NO_VERDICT);
  document.querySelector('main').hidden = caller.isAskedForToken();
  if (!document.hidden && !caller.isAskedForToken()) {
    looking = new AbortController();
    keepLooking(looking.signal);
  }
}

// Nothing that the former caller was shown stays in the document.
caller.onChange(() => {
  status = null;
  reading = null;
  byId('details').hidden = true;
  question.dismiss();
  editor.putAside();
  [freshness, members, leadership, figures, keys, ...TABLES].forEach(view => view.clear());
  claimAddress();
  restart();
  if (caller.id() !== null) {
    keys.followAddress();
    editor.restoreDraft();
  }
});
// Links would put the section into the address, which belongs to the keys.
byId('sections').append(...[...document.querySelectorAll('#details h2')].map(title => button(title.textContent, {}, () => {
  title.scrollIntoView();
  title.focus({ preventScroll: true });
})));
document.addEventListener('visibilitychange', () => {
  unwatched('the page does not look while it is hidden');
  restart();
});
restart();
