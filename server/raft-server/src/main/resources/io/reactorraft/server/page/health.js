// Judges a status: how the cluster is, in one sentence, and what somebody has to do.

import { ADVICE } from './advice.js';
import { whole } from './text.js';

const CLOCK_LIMIT_MILLIS = 1000;
const NEARLY_FULL = 0.9;

function names(members) {
  return members.map(member => member.id).join(', ');
}

function raised(status) {
  return status.alarms.map(alarm => {
    const { title, advice } = ADVICE[alarm.kind] ?? { title: alarm.kind, advice: 'See the page on troubleshooting.' };
    return { title, node: alarm.node, message: alarm.message, advice };
  });
}

function unreachable(members) {
  return members.map(member => ({
    ...ADVICE.RaftMemberIsDown,
    node: member.id,
    message: member.lastFailure ?? `no connection to ${member.address}`,
  }));
}

function clocks(members) {
  return members
    .filter(member => Math.abs(member.clockSkewMillis ?? 0) > CLOCK_LIMIT_MILLIS)
    .map(member => ({
      ...ADVICE.RaftClocksDiffer,
      node: member.id,
      message: `its clock is ${Math.abs(member.clockSkewMillis)} ms ${member.clockSkewMillis > 0 ? 'ahead of' : 'behind'} this one`,
    }));
}

function fullness(status, store) {
  if (!store || store.bytes <= NEARLY_FULL * store.quota) {
    return [];
  }
  return [{
    ...ADVICE.RaftStoreNearlyFull,
    node: status.id,
    message: `it holds ${Math.round((100 * store.bytes) / store.quota)} % of its quota; a full one takes no new values`,
  }];
}

// For a node that is not in its own list of members yet.
function waiting(status) {
  const todo = raised(status);
  if (status.leader !== null) {
    const reason = `It waits for the cluster's log from ${status.leader}.`;
    return { level: 'warning', verdict: `${status.id} is not a member yet`, reason, todo };
  }
  if (status.alarms.some(alarm => alarm.kind === 'not-founded')) {
    const reason = 'A new cluster starts once all members in --initial-cluster have answered.';
    return { level: 'warning', verdict: `${status.id} waits for the other members`, reason, todo };
  }
  const reason = 'It waits until a member in --join lets it in, or until all members in --initial-cluster have answered. Its log names them.';
  return { level: 'warning', verdict: `${status.id} is not in a cluster yet`, reason, todo };
}

function loading(member, reason, todo) {
  return { level: 'warning', verdict: `${member} is loading its data`, reason, todo };
}

// For a look that has failed. status: the latest one, or null.
export function judgeFailure(failure, status) {
  const member = status?.id ?? 'The member';
  if (failure.type === 'not-ready' && failure.message.includes('being recovered')) {
    return loading(member, 'It reads its log and its snapshot from the disk.', []);
  }
  const verdict = `${member} ${failure.isSilence ? 'does not answer' : 'cannot tell how it is'}`;
  const others = status?.members.length > 1 ? ' The table of members links to the others.' : '';
  return { level: 'broken', verdict, reason: failure.message + others, todo: [] };
}

// A member knows its own alarms alone, so this never says more than that. isCurrent: whether the member has just caught up with a
// leader. store: what the store holds and may hold, in bytes; null where that is not known.
export function judge(status, isCurrent, store) {
  if (status.loading) {
    return loading(status.id, `It has applied ${whole(status.appliedIndex)} of ${whole(status.commitIndex)} entries.`, raised(status));
  }
  if (status.members.length === 0 || (status.leader !== null && !status.members.some(member => member.id === status.id))) {
    return waiting(status);
  }
  const answers = member => member.id === status.id || member.reachable === true;
  const voters = status.members.filter(member => member.voter);
  const answering = voters.filter(answers).length;
  const needed = Math.floor(voters.length / 2) + 1;
  const lost = status.members.filter(member => member.reachable === false);
  const todo = [...raised(status), ...unreachable(lost), ...clocks(status.members), ...fullness(status, store)];
  const count = `${answering} of ${voters.length} voters answer.`;
  const spare = answering - needed;
  const more = answering < voters.length ? 'more ' : '';
  const reserve = spare > 0 ? `${spare} ${more}may fail.` : `If one ${more}fails, nothing can be written.`;
  if (status.leader === null) {
    const missing = answering < needed
      ? `${needed} are needed: bring back ${names(voters.filter(member => !answers(member)))}.`
      : 'An election takes a second or two.';
    return { level: 'broken', verdict: 'No leader: nothing can be written', reason: `${count} ${missing}`, todo };
  }
  if (!isCurrent) {
    const reason = `${count} The last known leader is ${status.leader}, but a read that needs the leader failed or took too long.`;
    return { level: 'warning', verdict: `${status.id} is not up to date`, reason, todo };
  }
  if (todo.length > 0) {
    return { level: 'warning', verdict: `${status.leader} leads, but something needs attention`, reason: `${count} ${reserve}`, todo };
  }
  const all = status.members.every(answers) ? ', and all members answer' : '';
  const alarms = `${status.id} has no alarms${voters.length > 1 ? '; the other members show their own' : ''}.`;
  return { level: 'well', verdict: `${status.leader} leads${all}`, reason: `${count} ${reserve} ${alarms}`, todo };
}
