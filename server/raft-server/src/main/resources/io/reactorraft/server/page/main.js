// Keeps the page up to date while somebody sees it. A hidden page holds no connection: browsers have few for each server.

import { askForToken } from './access.js';
import * as figures from './figures.js';
import { judge } from './health.js';
import * as keys from './keys.js';
import * as leadership from './leadership.js';
import * as locks from './locks.js';
import * as members from './members.js';
import { parse } from './metrics.js';
import * as rights from './rights.js';
import { ask, events, onTokenNeeded, pause } from './server.js';
import { byId, clock, element, say } from './text.js';

const BETWEEN_LOOKS = 2000;
const PATIENCE = 5000;

let last = null;
let shown = null;

function tell({ level, verdict, reason, todo }) {
  byId('health').dataset.level = level;
  say(byId('verdict'), verdict);
  say(byId('reason'), reason);
  document.title = `${verdict} · ${last?.status.clusterId ?? 'Reactor Raft'}`;
  const wanted = JSON.stringify(todo);
  if (shown !== wanted) {
    shown = wanted;
    byId('alarms').hidden = todo.length === 0;
    byId('alarm-list').replaceChildren(...todo.map(each => element(
      'li',
      {},
      element('strong', {}, `${each.title}: ${each.node}`),
      element('p', {}, each.advice),
      element('p', { class: 'message' }, each.message),
    )));
  }
}

async function look() {
  await rights.update(PATIENCE); // each time, since the file of tokens may change
  const metrics = rights.mayReadAll()
    ? ask('metrics', { timeout: PATIENCE, signal: rights.untilChange() }).then(response => response.text()).catch(() => null)
    : '';
  const status = await ask('v1/status', { timeout: PATIENCE }).then(response => response.json());
  members.show(status);
  say(byId('updated'), `as of ${clock(Date.now())}`);
  tell(judge(status, last ? figures.storeOf(last.samples) : null));
  const text = await metrics;
  if (text === null) {
    return; // a slow connection: the figures stay as they are
  }
  const now = { at: performance.now() / 1000, status, samples: parse(text) };
  figures.update(last, now);
  last = now;
  tell(judge(status, figures.storeOf(now.samples)));
}

function failed(failure) {
  const who = last?.status.id ?? 'The member';
  tell({
    level: 'broken',
    verdict: failure.status ? `${who} cannot tell how it is` : `${who} does not answer`,
    reason: failure.status ? failure.message : 'What stands below is old. The table links to the other members.',
    todo: [],
  });
}

async function keepLooking(signal) {
  while (!signal.aborted) {
    await look().catch(failed);
    leadership.draw();
    await pause(BETWEEN_LOOKS);
  }
}

async function followLocks(signal) {
  while (!signal.aborted) {
    await rights.whenKnown();
    await locks.update(PATIENCE);
    await pause(BETWEEN_LOOKS);
  }
}

async function followLeadership(signal) {
  while (!signal.aborted) {
    try {
      for await (const event of events('v1/leadership', signal)) {
        leadership.changed(JSON.parse(event.data));
      }
    } catch {
      // the member is away, which the verdict tells
    }
    leadership.unwatched();
    await pause(1000);
  }
}

let seen = null;

function followVisibility() {
  seen?.abort();
  seen = null;
  if (!document.hidden) {
    seen = new AbortController();
    keepLooking(seen.signal);
    followLeadership(seen.signal);
    followLocks(seen.signal);
    keys.follow(seen.signal);
  }
}

onTokenNeeded(refused => {
  rights.forget(); // the next token may have other rights
  return askForToken(refused).finally(rights.forget); // a late answer may have brought the former rights back
});
rights.onChange(() => {
  last = null;
  figures.clear();
});
document.addEventListener('visibilitychange', followVisibility);
followVisibility();
