// The member's own figures, with the last two minutes of its rates.

import { growth, mean, sum } from './metrics.js';
import { byId, duration, element, say, short, size, whole } from './text.js';

const MOST_POINTS = 60;
const REQUESTS = 'raft_http_request_duration_seconds_count';
const HEAP = /area="heap"/;
const SVG = 'http://www.w3.org/2000/svg';

const tiles = new Map();

function tile(name) {
  if (!tiles.has(name)) {
    const value = element('span', { class: 'value' });
    const detail = element('span', { class: 'detail' });
    const line = document.createElementNS(SVG, 'polyline');
    const chart = document.createElementNS(SVG, 'svg');
    chart.setAttribute('viewBox', `0 0 ${MOST_POINTS - 1} 20`);
    chart.setAttribute('preserveAspectRatio', 'none');
    chart.setAttribute('aria-hidden', 'true');
    chart.append(line);
    byId('figures').append(element('div', {}, element('dt', {}, name), element('dd', {}, value, detail, chart)));
    tiles.set(name, { value, detail, line, points: [] });
  }
  return tiles.get(name);
}

function draw(line, points) {
  const top = Math.max(...points, 1e-9);
  const first = MOST_POINTS - points.length;
  line.setAttribute('points', points.map((point, i) => `${first + i},${(19 - (18 * point) / top).toFixed(1)}`).join(' '));
}

function show(name, text, detail = '', point = undefined) {
  const shown = tile(name);
  say(shown.value, text);
  say(shown.detail, detail);
  if (point !== undefined) {
    shown.points = [...shown.points, point].slice(-MOST_POINTS);
    if (shown.points.length > 1) {
      draw(shown.line, shown.points);
    }
  }
}

function rate(name, count, seconds, detail) {
  if (count !== null && seconds) {
    show(name, `${short(count / seconds)} /s`, detail, count / seconds);
  } else {
    show(name, '–', detail);
  }
}

function time(name, seconds, detail) {
  show(name, seconds === null ? '–' : duration(seconds), detail, seconds ?? 0);
}

export function storeOf(samples) {
  const bytes = sum(samples, 'raft_kv_bytes');
  return bytes === null ? null : { bytes, quota: sum(samples, 'raft_kv_quota_bytes') };
}

export function clear() {
  tiles.clear();
  byId('figures').replaceChildren();
}

function showApplied(status) {
  const waiting = status.commitIndex - status.appliedIndex;
  show('Applied', whole(status.appliedIndex), waiting > 0 ? `${whole(waiting)} waiting` : `revision ${whole(status.revision)}`);
}

// Each reading is { at, status, samples }, at in seconds; the first has none before it. There are no samples if the metrics were not read.
export function update(before, now) {
  const seconds = before ? now.at - before.at : 0;
  const { status, samples } = now;
  if (before && (before.samples.length === 0) !== (samples.length === 0)) {
    clear(); // tiles must not outlast their samples
    update(null, now);
    return;
  }
  const committed = before ? status.commitIndex - before.status.commitIndex : null;
  rate('Entries', committed, seconds, 'committed by all');
  if (samples.length === 0) {
    showApplied(status);
    return;
  }
  const requests = growth(before?.samples, samples, REQUESTS, /route="\/v1\/kv/);
  const failed = growth(before?.samples, samples, REQUESTS, /route="\/v1\/kv.*status="5/);
  rate('Requests', requests, seconds, failed ? `${whole(failed)} failed just now` : 'for keys, none failed');
  time('Write time', mean(before?.samples, samples, 'raft_proposal_duration_seconds'), 'mean, until applied');
  time('Disk flush', mean(before?.samples, samples, 'raft_log_sync_duration_seconds'), 'mean');
  showApplied(status);
  const store = storeOf(samples);
  if (store) {
    show('Store', size(store.bytes), `of ${size(store.quota)}`);
  }
  show('Log', size(sum(samples, 'raft_log_bytes') ?? 0), `entries ${whole(status.firstIndex)} to ${whole(status.lastIndex)}`);
  const heap = sum(samples, 'jvm_memory_used_bytes', HEAP) ?? 0;
  const most = samples.filter(sample => sample.name === 'jvm_memory_max_bytes' && HEAP.test(sample.labels));
  show('Memory', size(heap), `of ${size(most.reduce((total, sample) => total + Math.max(sample.value, 0), 0))}`);
}
