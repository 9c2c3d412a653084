// The table of the members, as the member that is asked sees them.

import { offer } from './question.js';
import { isAdmin } from './rights.js';
import { actionsCell } from './table.js';
import { byId, clock, duration, element, renew, say, size, whole } from './text.js';

const UNKNOWN = '–';

// Only addresses of web pages become links: an operator may have told the cluster anything.
export function link(member, text) {
  return /^https?:\/\//i.test(member.http ?? '') ? element('a', { href: `${member.http}/` }, text) : text;
}

function role(member, status) {
  const known = member.id === status.id ? status.role : member.role;
  if (member.id === status.leader) {
    return 'leader';
  }
  if (!member.voter) {
    return 'learner';
  }
  return known === 'leader' ? 'follower' : known ?? 'voter'; // one that led before may not have heard of the new leader
}

function connection(member, status) {
  if (member.id === status.id) {
    return 'this member';
  }
  if (member.reachable === undefined) {
    return 'none yet';
  }
  return `${member.reachable ? '✓ since' : '✕ lost at'} ${clock(member.since)}`;
}

function behind(member, status) {
  if (member.match === null || member.id === status.id) {
    return UNKNOWN;
  }
  const entries = Math.max(0, status.lastIndex - member.match);
  return entries === 0 ? '0' : `${whole(entries)}${member.state === 'snapshot' ? ', gets a snapshot' : ''}`;
}

function skew(member) {
  const millis = member.clockSkewMillis;
  return millis === null || millis === undefined ? UNKNOWN : `${millis > 0 ? '+' : ''}${whole(millis)} ms`;
}

function cells(member, status) {
  const isSelf = member.id === status.id;
  const last = isSelf ? status.lastIndex : member.match;
  const term = isSelf ? status.term : member.term;
  return [
    ['Role', role(member, status)],
    ['Term', term === undefined ? UNKNOWN : whole(term)],
    ['Connection', connection(member, status)],
    ['Last entry', last === null ? UNKNOWN : whole(last)],
    ['Behind', behind(member, status)],
    ['Round trip', member.roundTripMicros ? duration(member.roundTripMicros / 1e6) : UNKNOWN],
    ['Clock', skew(member)],
  ];
}

function cell([label, text]) {
  return element('td', { role: 'cell', 'data-label': label, class: text === UNKNOWN ? 'unknown' : null }, text);
}

function transfer(member, status) {
  if (!isAdmin() || !member.voter || member.reachable === false || status.leader === null || member.id === status.leader) {
    return [];
  }
  return [offer('Make leader', member.id, 'v1/leadership/transfer', { to: member.id }, {
    title: [`Make ${member.id} the leader?`],
    effect: ['Writes wait for a moment. A member with a higher leader priority takes the leadership back.'],
    yes: 'Move the leadership',
  })];
}

function row(member, status) {
  const classes = [member.id === status.leader ? 'leads' : '', member.reachable === false ? 'lost' : ''];
  return element(
    'tr',
    { role: 'row', 'data-name': member.id, class: classes.join(' ').trim() },
    element('th', { role: 'rowheader', scope: 'row' }, link(member, member.id)),
    ...cells(member, status).map(cell),
    actionsCell(transfer(member, status)),
  );
}

function note(status) {
  const leader = status.members.find(member => member.id === status.leader);
  return status.role === 'leader' || !leader
    ? ['']
    : ['Only the leader knows how far the others are: see ', link(leader, `${leader.id}'s page`), '.'];
}

function progress({ phase, bytes, expectedBytes }) {
  if (phase === 'waiting') {
    return '';
  }
  if (phase === 'absent' || phase === 'replicating') {
    return `, ${size(bytes)} behind`;
  }
  return `, ${size(bytes)}${expectedBytes > 0 ? ` of ${size(expectedBytes)}` : ''}`;
}

function catchUp(each) {
  const rate = each.bytesPerSecond > 0 ? `, ${size(each.bytesPerSecond)}/s` : '';
  const time = duration(each.durationMillis / 1000);
  return element('p', {}, `Catch-up of ${each.member}: ${each.phase} for ${time}${progress(each)}${rate}`);
}

export function clear() {
  ['catch-ups', 'member-rows', 'members-note', 'self'].forEach(id => byId(id).replaceChildren());
  say(byId('cluster'), 'Reactor Raft');
}

export function show(status) {
  renew(byId('catch-ups'), status.catchUps.map(catchUp));
  renew(byId('member-rows'), status.members.map(member => row(member, status)));
  const line = element('p', {}, ...note(status));
  if (byId('members-note').innerText !== line.textContent) {
    byId('members-note').replaceChildren(...line.childNodes);
  }
  say(byId('cluster'), status.clusterId);
  say(byId('self'), `as ${status.id} sees it · version ${status.version} (commit ${status.commit})`);
}
