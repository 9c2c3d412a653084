# Alert rules for Prometheus. Clusters of raft-server may share a job, for instance one that has all pods of Kubernetes. Applications that
# embed a node do not tell their cluster, so give each a job or a namespace of its own. "page": clients lose something now, or with the
# next failure.
#
# All but the last group also work for an application that embeds a node and measures with MicrometerMetrics.
# Each action and runbook_url is generated from server/docs/operating/troubleshooting.md. The link is a path in the repository,
# after the external label raft_repository_url if you set it. See server/docs/operating/metrics.md#alerts-and-dashboard.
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
          action: "Start the members that are down, until a majority of the voters is running. If all are running, check the connections between them, their disks and their logs. With servers or fixed members, force a new cluster only if a majority has lost its data for good, because that can lose writes. With a database, check the database first. The group stops during its outage, and then resumes automatically. With DNS discovery, do not restart all instances, because that loses the state. The group waits for pods whose machines are down. Force-deleting those pods ends the wait, but can lose acknowledged writes."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#no-leader-rafthasnoleader"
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
          action: "Start the members. If they are running, their logs show whether they are still loading or waiting for each other. Otherwise check that Prometheus can reach them."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#no-member-reports-a-leader-raftissilent"
      - alert: RaftApplierHalted
        expr: raft_applier_halted == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} applies no further changes"
          action: "With discovery, restart the member only if another member has the state, because its Raft log does not survive a restart. In your own application, do not stop or roll back a canary that has been the leader, and do not replace a member that disagrees with it, because callers have received the canary's outcomes. In every case, read the cause in the member's log before you act. If several members have halted, replace none of them, because a replacement would have to apply the same failing entry."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#applier-halted-raftapplierhalted"
      - alert: RaftDiskStalled
        expr: raft_disk_stalled == 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ $labels.instance }} does not answer"
          action: "Check the machine's system log, and whether other programs are overloading the disk. If the disk does not recover, kill the member's process."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#disk-stalled-raftdiskstalled"
      - alert: RaftDiskFull
        expr: raft_disk_full == 1
        labels:
          severity: page
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          action: "Delete nothing in the data directory. Read in the alarm whose disk is full. Make room on it, or fix the other cause that the alarm gives, and the member resumes automatically. Do not restart a server or a fixed member before that, because it also needs some space to start. With discovery, the Raft log is temporary, so enlarge the volume, such as the emptyDir of /tmp, and replace the pods one at a time. With DNS discovery, replace a pod only while another member has the state."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#disk-full-raftdiskfull"
      - alert: RaftLogIsLarge
        expr: raft_log_bytes > 8e9 # at most 80 % of your disk
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "The log of {{ $labels.instance }} takes {{ $value | humanize1024 }}B"
          action: "Fix the cause that the alarm or the member's log gives, before the disk is full. A snapshot needs enough disk space for a copy of all data. The Raft log shrinks after the next two snapshots."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#snapshots-fail-raftsnapshotsfail-raftlogislarge"

  - name: reactor-raft-ticket
    rules:
      - alert: RaftChangesLeaderOften
        expr: increase(raft_leader_changes_total[1h]) > 3
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} saw the leader change {{ $value | humanize }} times within an hour"
          action: "Look for anything that delays a member for longer than the election timeout, such as garbage collection, swapping, a slow disk or packet loss."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#the-leader-changes-often-raftchangesleaderoften"
      - alert: RaftAppliesSlowly
        expr: raft_apply_slow == 1 or increase(raft_handovers_total[1h]) > 0
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} applies changes slowly, or gave up leadership because of that"
          action: "Read the member's log, which has the stack trace of the slow thread. Look for too little memory, swapping and a paused machine."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#slow-apply-raftappliesslowly"
      - alert: RaftSnapshotsFail
        expr: increase(raft_snapshot_save_failures_total[1h]) > 0 or raft_alarm{kind="snapshots-fail"} == 1
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} cannot save snapshots, so its log grows"
          action: "Fix the cause that the alarm or the member's log gives, before the disk is full. A snapshot needs enough disk space for a copy of all data. The Raft log shrinks after the next two snapshots."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#snapshots-fail-raftsnapshotsfail-raftlogislarge"
      - alert: RaftDiskIsSlow
        expr: rate(raft_append_duration_seconds_sum[5m]) / rate(raft_append_duration_seconds_count[5m]) > 0.5
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Appends to the log of {{ $labels.instance }} take {{ $value | humanizeDuration }}"
          action: "Put the Raft log on a faster disk, or on a disk of its own."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#the-disk-is-slow-raftdiskisslow"
      - alert: RaftRefusesProposals
        expr: increase(raft_proposals_refused_total[5m]) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} refuses changes"
          action: "Look for leader changes and a full disk first. Otherwise reduce the write rate, because clients are sending more than the cluster can handle."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#writes-are-rejected-or-their-outcome-is-unknown-raftrefusesproposals-raftoutcomesunknown"
      - alert: RaftOutcomesUnknown
        expr: increase(raft_proposals_unknown_total[5m]) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} could not tell clients whether their changes were made"
          action: "Look for leader changes and a full disk first. Otherwise reduce the write rate, because clients are sending more than the cluster can handle."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#writes-are-rejected-or-their-outcome-is-unknown-raftrefusesproposals-raftoutcomesunknown"
      - alert: RaftSubscriberBlocks
        expr: min_over_time(raft_signals_waiting[1m]) > 0
        for: 1m
        labels:
          severity: ticket
        annotations:
          summary: "A subscriber of {{ $labels.instance }} blocks the thread that signals"
          action: "Find the subscriber in the log, and move its work to another thread, for example with publishOn."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#subscriber-blocks-raftsubscriberblocks"
      - alert: RaftMemberFallsBehind
        expr: >-
          (raft_peer_lag > 10000 and deriv(raft_peer_lag[10m]) >= 0) or raft_alarm{kind="member-behind"} == 1
          or ignoring (kind) raft_member_behind == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} knows a member that does not catch up"
          action: "Read the alarm on the leader, which names the member. If that member or the leader lacks disk space, enlarge the disk. If the alarm gives no cause, compare the member's disk, CPU and network with those of the others."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#member-behind-raftmemberfallsbehind"
      - alert: RaftHasNoRoomForCopy
        expr: raft_no_room_for_copy == 1
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} has no room to receive the store of group {{ $labels.group }} again"
          action: "Enlarge the disk, or move one of the host's groups to another machine."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#no-room-for-copy-rafthasnoroomforcopy"
      - alert: RaftIsNotMeasured
        expr: up == 0 and on (job, instance) max_over_time(raft_has_leader[1d])
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "Prometheus does not reach {{ $labels.instance }}, so its other alerts stay silent"
          action: "Start the member if it is down. Otherwise make its metrics port reachable."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-member-cannot-be-scraped-raftisnotmeasured"
      - alert: RaftRestartsOften
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, instance) max_over_time(raft_has_leader[1h])
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value | humanize }} times within an hour"
          action: "Fix the cause that its last lines on standard error give. Until then, stop no other member, because the cluster could lose its majority."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-member-keeps-restarting-raftrestartsoften"
      - alert: RaftClocksDiffer
        expr: abs(raft_peer_clock_skew_seconds) > 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The clocks of {{ $labels.instance }} and {{ $labels.peer }} differ by {{ $value | humanizeDuration }}"
          action: "Synchronize the members' clocks, for example with NTP."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#clocks-differ-raftclocksdiffer"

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
          action: "Restart the member, or fix the network. The member catches up automatically. If its data directory is lost, replace the member with raft-server member replace. A cluster of three needs two members for writes."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-member-is-down-raftmemberisdown"
      - alert: RaftReplicasDiffer
        expr: raft_alarm{kind=~"divergence|outcome-differs"} == 1
        labels:
          severity: page
        annotations:
          summary: "The replicas of {{ $labels.job }} differ"
          action: "In your own application, do not replace the member, and do not stop or roll back a canary that has been the leader, because callers have received the leader's outcomes. Run the member with the release that the leader ran. With discovery, restart it only if another member has the state. In a raft-server cluster, first start the members that are down. If then one follower has the alarm and the others do not, save a copy of its data directory for a bug report, and replace the member. Otherwise replace none yet, because the leader may be the wrong one."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#divergence-outcome-differs-raftreplicasdiffer"
      # A server also raises the alarm "divergence".
      - alert: RaftStateDiffers
        expr: raft_alarm{kind="state-differs"} == 1 unless ignoring (kind) raft_alarm{kind="divergence"} == 1
        labels:
          severity: page
        annotations:
          summary: "The state of {{ $labels.instance }} differs from the leader's"
          action: "If the alarm names your own state machine, fix the cause first, or a new member will differ in the same way. Then compare what the members read, and replace each member whose state is wrong."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#state-differs-raftstatediffers"
      - alert: RaftTwoGroups
        expr: raft_alarm{kind="two-groups"} == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} belongs to another cluster of the same name than some of its peers"
          action: "Stop the cluster whose data you do not need. If clients have written to it, save a copy of its data directories. Then let its members join the remaining cluster with empty data directories."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#two-groups-rafttwogroups"
      - alert: RaftTwoHistories
        expr: raft_alarm{kind="two-histories"} == 1
        labels:
          severity: page
        annotations:
          summary: "Members of {{ $labels.job }} have acknowledged different writes"
          action: "Before anything else, back up the member that the alarm names, because it has writes that no other member has. On a server, run raft-server backup --to lost.backup --consistency stale with that member in --endpoints."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#two-histories-rafttwohistories"
      - alert: RaftNotFounded
        expr: raft_alarm{kind="not-founded"} == 1
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} waits for the other first members of its cluster"
          action: "Start the members that the alarm lists, or give all members the same initial member list."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#not-founded-raftnotfounded"
      - alert: RaftClonedDisk
        expr: raft_alarm{kind="cloned-disk"} == 1
        labels:
          severity: page
        annotations:
          summary: "Two processes of {{ $labels.job }} run with copies of one data directory"
          action: "Stop the process that should not be running. If you meant to add a member, give it its own id and an empty data directory."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#cloned-disk-raftcloneddisk"
      - alert: RaftLostEntries
        expr: raft_alarm{kind="lost-entries"} == 1
        labels:
          severity: ticket
        annotations:
          summary: "A member of {{ $labels.job }} has lost acknowledged entries with the power"
          action: "If only a minority lost power, do nothing, because the others send the entries again. If a majority lost power, writes may be permanently lost, so compare your data with a backup."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#lost-entries-raftlostentries"
      - alert: RaftWriteUndone
        expr: raft_alarm{kind="write-undone"} == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} has undone a write that it may have acknowledged"
          action: "Check whether anything relies on the effect of the skipped command. Then restart the member to clear the alarm."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#write-undone-raftwriteundone"
      - alert: RaftTimeAhead
        expr: raft_alarm{kind="time-ahead"} == 1
        labels:
          severity: ticket
        annotations:
          summary: "The clock of the cluster {{ $labels.job }} is ahead of its machines"
          action: "Fix the clocks of all machines. The cluster corrects its time after about half a minute, if a majority of the voters is reachable."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#time-ahead-rafttimeahead"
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
          action: "Delete keys, or raise the quota with a command such as raft-server settings quota=512MiB, if the members have enough memory. If a member has the alarm disk-full, free space on its disk instead."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#the-store-is-full-raftwritesarerefused-raftstorenearlyfull"
      - alert: RaftStoreNearlyFull
        expr: raft_kv_bytes > 0.9 * raft_kv_quota_bytes
        labels:
          severity: ticket
        annotations:
          summary: "The store of {{ $labels.instance }} is nearly full"
          action: "Delete keys, or raise the quota with a command such as raft-server settings quota=512MiB, if the members have enough memory. If a member has the alarm disk-full, free space on its disk instead."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#the-store-is-full-raftwritesarerefused-raftstorenearlyfull"
      - alert: RaftIdempotencyKeysNearlyFull
        expr: raft_kv_remembered > 0.9 * raft_kv_remembered_limit
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} soon remembers no further idempotency keys"
          action: "Raise the setting quota, which determines how many idempotency keys the store keeps, or shorten idempotencyWindow."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#no-room-for-idempotency-keys-raftidempotencykeysnearlyfull"
      - alert: RaftSessionsOrLocksNearlyFull
        expr: raft_alarm{kind=~"sessions-nearly-full|locks-nearly-full"} == 1
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} raises {{ $labels.kind }}: soon no job gets its lock"
          action: "Find the client that has too many sessions or locks with raft-server sessions or raft-server locks, and stop it. Then wait for its sessions to expire, or close them."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#sessions-nearly-full-locks-nearly-full-raftsessionsorlocksnearlyfull"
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
          action: "Read the log of your backup job, or set one up."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#no-recent-backup-raftbackupisoverdue"
      - alert: RaftCertificateExpires
        expr: raft_certificate_expiry_seconds < 14 * 86400
        labels:
          severity: ticket
        annotations:
          summary: "A certificate of {{ $labels.instance }} ({{ $labels.port }}) expires in {{ $value | humanizeDuration }}"
          action: "Renew the certificate. Members read the new files without a restart. If the certificate authority is expiring, replace the authority."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-certificate-expires-raftcertificatehasexpired-raftcertificateexpires"
      - alert: RaftCertificateHasExpired
        expr: raft_certificate_expiry_seconds < 86400
        labels:
          severity: page
        annotations:
          summary: "A certificate of {{ $labels.instance }} ({{ $labels.port }}) has expired, or does so within a day"
          action: "Renew the certificate. Members read the new files without a restart. If the certificate authority is expiring, replace the authority."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-certificate-expires-raftcertificatehasexpired-raftcertificateexpires"
      - alert: RaftRefusesPeers
        expr: increase(raft_refused_total{port="peer"}[5m]) > 0
        for: 10m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.instance }} refuses connections of peers, because of {{ $labels.reason }}"
          action: "Read the remote address and the reason in the member's log. If the address is a member's, give that member a valid certificate for its own id or host. Otherwise stop the program that connects."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#members-are-rejected-raftrefusespeers"
      - alert: RaftMostRequestsFail
        expr: >-
          sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*",status=~"5.."}[5m]))
          > 0.5 * sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*"}[5m]))
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "Most requests to {{ $labels.instance }} fail"
          action: "Check the member's status for alarms. Then read the error type in the body of a failed response, and look it up in /v1/openapi.json."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#requests-fail-raftmostrequestsfail-raftrequestsfail"
      - alert: RaftRequestsFail
        expr: >-
          sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*",status=~"5.."}[5m]))
          > 0.01 * sum by (job, instance) (rate(raft_http_request_duration_seconds_count{route=~"/v1/.*"}[5m]))
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "More than 1 % of the requests to {{ $labels.instance }} fail"
          action: "Check the member's status for alarms. Then read the error type in the body of a failed response, and look it up in /v1/openapi.json."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#requests-fail-raftmostrequestsfail-raftrequestsfail"
