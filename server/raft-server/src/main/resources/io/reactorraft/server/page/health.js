// Judges a status: how the cluster is, in one sentence, and what somebody has to do.

const ADVICE = {
  'disk-full': ['The disk is full', 'Make room on it, or mend what the message names, before any restart. The member goes on by itself.'],
  'disk-stalled': ['The disk does not answer', 'Look at the disk and its system log. The member goes on once it answers.'],
  'applier-halted': ['Changes are no longer applied', 'Read its log, then restart it. If several members halted, replace none.'],
  'outcome-differs': ['A member decides writes otherwise than the cluster', 'If the status names one member, keep a copy of its directory and replace it. If it names several, replace none yet.'],
  'slow-apply': ['Changes are applied slowly', 'Look for long pauses: memory, CPU, swap. The log shows what the thread does.'],
  'snapshots-fail': ['No snapshots are taken, so the log grows', 'Mend what the message names before the disk is full.'],
  'log-held': ['Another group keeps the log from shrinking', 'Start or delete the group that the message names.'],
  'no-leader': ['A member knows no leader', 'Start the members that are down. Stop this one if it was removed.'],
  'member-behind': ['A member does not catch up', 'Look at its alarms, its disk and its log.'],
  'subscriber-blocks': ['Events are told late', 'The log shows what blocks the thread.'],
  'two-groups': ['Two clusters run under one name', 'Stop the one that was started by mistake, and empty its directories.'],
  'two-histories': ['Members have acknowledged different writes', 'Save the store of the member that is quarantined (raft-server backup --consistency stale), before anything else.'],
  'not-founded': ['The cluster is not founded yet', 'Start the members that it waits for, or correct the list of members.'],
  'cloned-disk': ['Two processes run as one member', 'Stop the one that came later.'],
  'lost-entries': ['A member lost entries with the power', 'The others send them again. If most members lost power, compare the data with a backup.'],
  'time-ahead': ["The cluster's clock is ahead", 'Set the clocks of all machines right, with NTP for instance.'],
  'write-undone': ['A write that may have been acknowledged was undone', 'Check what depends on the skipped command. Then restart the member.'],
  'sessions-nearly-full': ['Soon no client gets a session', 'Find the client that opens sessions and does not end them, and stop it.'],
  'locks-nearly-full': ['Soon no client gets a lock', 'Find the client that takes locks and does not release them, and stop it.'],
  divergence: ['A replica differs from the others', 'If the status names one member, keep a copy of its directory and replace it. If it names several, replace none yet.'],
};

const CLOCK_LIMIT_MILLIS = 1000;
const NEARLY_FULL = 0.9;

function names(members) {
  return members.map(member => member.id).join(', ');
}

function raised(status) {
  return status.alarms.map(alarm => {
    const [title, advice] = ADVICE[alarm.kind] ?? [alarm.kind, 'See the page on troubleshooting.'];
    return { title, node: alarm.node, message: alarm.message, advice };
  });
}

function unreachable(members) {
  return members.map(member => ({
    title: 'A member cannot be reached',
    node: member.id,
    message: member.lastFailure ?? `no connection to ${member.address}`,
    advice: 'Look at its process, its log and the network. It catches up by itself once it is back.',
  }));
}

function clocks(members) {
  return members
    .filter(member => Math.abs(member.clockSkewMillis ?? 0) > CLOCK_LIMIT_MILLIS)
    .map(member => ({
      title: 'Clocks differ',
      node: member.id,
      message: `its clock is ${Math.abs(member.clockSkewMillis)} ms ${member.clockSkewMillis > 0 ? 'ahead of' : 'behind'} this one`,
      advice: 'Set both clocks right, with NTP for instance.',
    }));
}

function fullness(status, store) {
  if (!store || store.bytes <= NEARLY_FULL * store.quota) {
    return [];
  }
  return [{
    title: 'The store is nearly full',
    node: status.id,
    message: `it holds ${Math.round((100 * store.bytes) / store.quota)} % of its quota; a full one takes no new values`,
    advice: 'Delete keys, or raise the quota: raft-server settings quota=SIZE.',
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

// A member knows its own alarms alone, so this never says more than that. isCurrent: whether the member has just caught up with a
// leader. store: what the store holds and may hold, in bytes; null where that is not known.
export function judge(status, isCurrent, store) {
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
