# Alert rules for Prometheus. Clusters of raft-server may share a job, for instance one that has all pods of Kubernetes. Applications that
# embed a node do not tell their cluster, so give each a job or a namespace of its own. "page": clients lose something now, or with the
# next failure.
#
# All but the last group also work for an application that embeds a node and measures with MicrometerMetrics.
# server/docs/operating/troubleshooting.md has a paragraph about each alert, under its name.
groups:
  - name: reactor-raft-page
    rules:
      # With the id of the cluster, if the member tells it.
      - record: raft:has_leader
        expr: >-
          raft_has_leader * on (job, instance) group_left (cluster_id) raft_cluster_info
          or on (job, instance, group) raft_has_leader
      - alert: RaftHasNoLeader
        expr: sum by (job, namespace, cluster_id, group) (raft:has_leader) * 2 <= count by (job, namespace, cluster_id, group) (raft:has_leader)
        for: 30s
        labels:
          severity: page
        annotations:
          summary: "{{ or $labels.cluster_id $labels.job }} has no leader: nothing can be written"
          action: Bring back members that are down, until a majority of the voters answers.
      # Members that are down show nothing, so the rule above is silent once all of them are.
      - alert: RaftIsSilent
        # A member without the id may have got one since, by an upgrade.
        expr: >-
          count by (job, namespace, cluster_id, group) (max_over_time(raft:has_leader{cluster_id!=""}[1d]))
          unless on (job, namespace, cluster_id, group) raft:has_leader
          or count by (job, namespace, cluster_id, group) (max_over_time(raft:has_leader{cluster_id=""}[1d]))
          unless on (job, namespace, group) raft:has_leader
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "No member of {{ or $labels.cluster_id $labels.job }} tells whether there is a leader"
          action: Start the members. If they run, read their logs, and see whether Prometheus reaches them.
      - alert: RaftApplierHalted
        expr: raft_applier_halted == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} applies no further changes"
          action: Read its log, which has the cause, before you restart it. If several members halted, replace none.
      - alert: RaftDiskStalled
        expr: raft_disk_stalled == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ $labels.instance }} does not answer"
          action: Look at the disk and at the machine's system log.
      - alert: RaftDiskFull
        expr: raft_disk_full == 1
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          action: Make room before any restart. The member goes on by itself.
      - alert: RaftLogIsLarge
        expr: raft_log_bytes > 8e9 # at most 80 % of your disk
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "The log of {{ $labels.instance }} takes {{ $value | humanize1024 }}B"
          action: Find out why snapshots fail. The log shrinks after the next two.

  - name: reactor-raft-ticket
    rules:
      - alert: RaftChangesLeaderOften
        expr: increase(raft_leader_changes_total[1h]) > 3
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} saw the leader change {{ $value | humanize }} times within an hour"
          action: Look for long pauses, slow disks and lost packets.
      - alert: RaftAppliesSlowly
        expr: raft_apply_slow == 1 or increase(raft_handovers_total[1h]) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} applies changes slowly, or gave up leadership because of that"
          action: Read the member's log. It shows what the thread was doing.
      - alert: RaftSnapshotsFail
        expr: increase(raft_snapshot_save_failures_total[1h]) > 0 or raft_alarm{kind="snapshots-fail"} == 1
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} cannot save snapshots, so its log grows"
          action: Look at the free disk space and at the member's log.
      - alert: RaftDiskIsSlow
        expr: rate(raft_append_duration_seconds_sum[5m]) / rate(raft_append_duration_seconds_count[5m]) > 0.5
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Appends to the log of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          action: Give the log a faster disk, or one that it does not share.
      - alert: RaftRefusesProposals
        expr: increase(raft_proposals_refused_total[5m]) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} refuses changes"
          action: Look for a missing leader and for a full disk first. Otherwise, clients send more than the cluster can take.
      - alert: RaftOutcomesUnknown
        expr: increase(raft_proposals_unknown_total[5m]) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} could not tell clients whether their changes were made"
          action: Look for changes of the leader. Clients should send idempotency keys, or use sessions.
      - alert: RaftSubscriberBlocks
        expr: min_over_time(raft_signals_waiting[1m]) > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "A subscriber of {{ $labels.instance }} blocks the thread that signals"
          action: Read the log, which shows the subscriber, and move its work to another thread.
      - alert: RaftMemberFallsBehind
        expr: >-
          (raft_peer_lag > 10000 and deriv(raft_peer_lag[10m]) >= 0) or raft_alarm{kind="member-behind"} == 1
          or ignoring (kind) raft_member_behind == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} knows a member that does not catch up"
          action: Ask /v1/status which one it is, and look at its log, disk, CPU and network.
      - alert: RaftHasNoRoomForCopy
        expr: raft_no_room_for_copy == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} has no room to receive the store of group {{ $labels.group }} again"
          action: Enlarge its disk, or move a group to another host.
      - alert: RaftIsNotMeasured
        expr: up == 0 and on (job, instance) max_over_time(raft_has_leader[1d])
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Prometheus does not reach {{ $labels.instance }}, so its other alerts stay silent"
          action: Start it if it is down. Otherwise look at its port for metrics.
      - alert: RaftRestartsOften
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, instance) max_over_time(raft_has_leader[1h])
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value | humanize }} times within an hour"
          action: Read what it says before it ends. A member that comes and goes does not count as one that is up.
      - alert: RaftClocksDiffer
        expr: abs(raft_peer_clock_skew_seconds) > 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The clocks of {{ $labels.instance }} and {{ $labels.peer }} differ by {{ $value | humanizeDuration }}"
          action: Set both clocks right, with NTP for instance.

  - name: raft-server
    rules:
      - alert: RaftMemberIsDown
        expr: >-
          max by (job, namespace, cluster_id, group, peer) (
            raft_peer_up * on (job, instance) group_left (cluster_id) raft_cluster_info
            or on (job, instance, group, peer) (raft_peer_up and on (job, instance) raft_info)
          ) == 0
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "No member of {{ or $labels.cluster_id $labels.job }} can reach {{ $labels.peer }}"
          action: Start it again, or replace it. In a cluster of three, one more failure stops all writes.
      - alert: RaftReplicasDiffer
        expr: raft_alarm{kind=~"divergence|outcome-differs"} == 1
        labels:
          severity: page
        annotations:
          summary: "The replicas of {{ $labels.job }} differ"
          action: If the status names one member, keep a copy of its directory and replace it. If it names several, replace none yet.
      - alert: RaftTwoGroups
        expr: raft_alarm{kind="two-groups"} == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} belongs to another cluster of the same name than some of its peers"
          action: Stop the cluster that was started by mistake.
      - alert: RaftTwoHistories
        expr: raft_alarm{kind="two-histories"} == 1
        labels:
          severity: page
        annotations:
          summary: "Members of {{ $labels.job }} have acknowledged different writes"
          action: Save the store of the member that the status names (raft-server backup --consistency stale), before anything else.
      - alert: RaftNotFounded
        expr: raft_alarm{kind="not-founded"} == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} waits for the other first members of its cluster"
          action: Start the members that the status names, or correct their lists.
      - alert: RaftClonedDisk
        expr: raft_alarm{kind="cloned-disk"} == 1
        labels:
          severity: page
        annotations:
          summary: "Two processes of {{ $labels.job }} run with copies of one data directory"
          action: Stop the one that the status names.
      - alert: RaftLostEntries
        expr: raft_alarm{kind="lost-entries"} == 1
        labels:
          severity: ticket
        annotations:
          summary: "A member of {{ $labels.job }} has lost acknowledged entries with the power"
          action: Nothing, if most members kept theirs. Else compare the data with a backup.
      - alert: RaftWriteUndone
        expr: raft_alarm{kind="write-undone"} == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} has undone a write that it may have acknowledged"
          action: Check what depends on the skipped command. Then restart the member.
      - alert: RaftTimeAhead
        expr: raft_alarm{kind="time-ahead"} == 1
        labels:
          severity: ticket
        annotations:
          summary: "The clock of the cluster {{ $labels.job }} is ahead of its machines"
          action: Set the clocks of all machines right. The cluster follows.
      - alert: RaftWritesAreRefused
        expr: >-
          raft_kv_bytes > 0.99 * raft_kv_quota_bytes
          or raft_kv_remembered >= raft_kv_remembered_limit
          or sum by (job, instance) (rate(raft_http_request_duration_seconds_count{status="507"}[5m])) > 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} refuses writes, because the store or a disk is full"
          action: Look at the alarms. If there is none, delete keys, or raise the quota.
      - alert: RaftStoreNearlyFull
        expr: raft_kv_bytes > 0.9 * raft_kv_quota_bytes
        labels:
          severity: ticket
        annotations:
          summary: "The store of {{ $labels.instance }} is nearly full"
          action: Delete keys, or raise the quota.
      - alert: RaftIdempotencyKeysNearlyFull
        expr: raft_kv_remembered > 0.9 * raft_kv_remembered_limit
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} soon remembers no further idempotency keys"
          action: Raise the quota, or shorten the idempotency window.
      - alert: RaftSessionsOrLocksNearlyFull
        expr: raft_alarm{kind=~"sessions-nearly-full|locks-nearly-full"} == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} raises {{ $labels.kind }}: soon no job gets its lock"
          action: Find the client that leaks them with raft-server sessions or raft-server locks, and stop it.
      # The latest backup that a running member of the cluster knows, or 0. A time in the future counts as 0, or a wrong clock would
      # silence the alert until then.
      - record: raft:reported_backup:timestamp_seconds
        expr: >-
          max by (job, namespace, cluster_id, group) (
          raft_backup_completed_timestamp_seconds * (raft_backup_completed_timestamp_seconds < bool time() + 3600)
          * on (job, instance) group_left (cluster_id) raft_cluster_info)
      # Members forget their backups at a restart, so this rule carries its own last value forward. It begins with the time at which
      # Prometheus first sees the cluster, and ends with the cluster.
      - record: raft:no_backup_since:timestamp_seconds
        expr: >-
          raft:reported_backup:timestamp_seconds > last_over_time(raft:no_backup_since:timestamp_seconds[2d])
          or last_over_time(raft:no_backup_since:timestamp_seconds[2d]) and raft:reported_backup:timestamp_seconds
          or raft:reported_backup:timestamp_seconds * 0 + time()
      - alert: RaftBackupIsOverdue
        expr: time() - raft:no_backup_since:timestamp_seconds > 26 * 3600
        labels:
          severity: ticket
        annotations:
          summary: "No member of {{ $labels.cluster_id }} has reported a backup for {{ $value | humanizeDuration }}"
          action: Read the log of the backup job, or set one up.
      - alert: RaftCertificateExpires
        expr: raft_certificate_expiry_seconds < 14 * 86400
        labels:
          severity: ticket
        annotations:
          summary: "A certificate of {{ $labels.instance }} ({{ $labels.port }}) expires in {{ $value | humanizeDuration }}"
          action: Renew it. Members read the new files without a restart.
      - alert: RaftCertificateHasExpired
        expr: raft_certificate_expiry_seconds < 86400
        labels:
          severity: page
        annotations:
          summary: "A certificate of {{ $labels.instance }} ({{ $labels.port }}) has expired, or does so within a day"
          action: Renew it now. With an expired certificate, nobody connects to the member.
      - alert: RaftRefusesPeers
        expr: increase(raft_refused_total{port="peer"}[5m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} refuses connections of peers, because of {{ $labels.reason }}"
          action: Read the member's log, which names the address and the reason.
      - alert: RaftMostRequestsFail
        expr: >-
          sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*",status=~"5.."}[5m]))
          > 0.5 * sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*"}[5m]))
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "Most requests to {{ $labels.instance }} fail"
          action: Ask /v1/status for alarms. The answers say what is wrong, and so does the log.
      - alert: RaftRequestsFail
        expr: >-
          sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*",status=~"5.."}[5m]))
          > 0.01 * sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*"}[5m]))
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "More than 1 % of the requests to {{ $labels.instance }} fail"
          action: Ask /v1/status for alarms. The answers say what is wrong, and so does the log.
