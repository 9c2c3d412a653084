# Run by AlertsTest with promtool: on a cluster where all is wrong every alert fires, and on a healthy one none does.
rule_files:
  - ../../../../monitoring/alerts.yaml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'raft_has_leader{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_has_leader{job="raft",instance="b",group="default"}'
        values: 0x90
      - series: 'raft_has_leader{job="down",instance="a",group="default"}'
        values: 1x10
      - series: 'raft_applier_halted{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_disk_stalled{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_disk_full{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_no_room_for_copy{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_log_bytes{job="raft",instance="a",group="default"}'
        values: 60000000000x90
      - series: 'raft_leader_changes_total{job="raft",instance="a",group="default"}'
        values: 0+1x90
      - series: 'raft_apply_slow{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_snapshot_save_failures_total{job="raft",instance="a",group="default"}'
        values: 0+1x90
      - series: 'raft_append_duration_seconds_sum{job="raft",instance="a",group="default"}'
        values: 0+60x90
      - series: 'raft_append_duration_seconds_count{job="raft",instance="a",group="default"}'
        values: 0+60x90
      - series: 'raft_proposals_refused_total{job="raft",instance="a",group="default"}'
        values: 0+1x90
      - series: 'raft_proposals_unknown_total{job="raft",instance="a",group="default"}'
        values: 0+1x90
      - series: 'raft_signals_waiting{job="raft",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_peer_lag{job="raft",instance="a",group="default",peer="n2"}'
        values: 20000+10x90
      - series: 'raft_peer_clock_skew_seconds{job="raft",instance="a",group="default",peer="n2"}'
        values: -5x90
      - series: 'raft_info{job="raft",instance="a",group="default",version="1"}'
        values: 1x90
      - series: 'raft_peer_up{job="raft",instance="a",group="default",peer="n2"}'
        values: 0x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="divergence"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="b",group="default",kind="state-differs"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="two-groups"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="two-histories"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="not-founded"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="cloned-disk"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="lost-entries"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="write-undone"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="time-ahead"}'
        values: 1x90
      - series: 'raft_alarm{job="raft",instance="a",group="default",kind="sessions-nearly-full"}'
        values: 1x90
      - series: 'raft_kv_bytes{job="raft",instance="a",group="default"}'
        values: 95x90
      - series: 'raft_kv_quota_bytes{job="raft",instance="a",group="default"}'
        values: 100x90
      - series: 'raft_kv_remembered{job="raft",instance="a",group="default"}'
        values: 100x90
      - series: 'raft_kv_remembered_limit{job="raft",instance="a",group="default"}'
        values: 100x90
      - series: 'raft_certificate_expiry_seconds{job="raft",instance="a",group="default",port="peer"}'
        values: 86000x90
      - series: 'raft_refused_total{job="raft",instance="a",group="default",port="peer",reason="tls"}'
        values: 0+1x90
      - series: 'up{job="raft",instance="b"}'
        values: 0x90
      - series: 'process_start_time_seconds{job="raft",instance="a"}'
        values: 0+60x90
      - series: 'raft_http_request_duration_seconds_count{job="raft",instance="a",route="/v1/kv/{key}",status="503"}'
        values: 0+100x90
      - series: 'raft_http_request_duration_seconds_count{job="raft",instance="a",route="/v1/kv/{key}",status="200"}'
        values: 0+90x90
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - {labels: '{alertname="RaftHasNoLeader"}', value: 1}
          - {labels: '{alertname="RaftIsSilent"}', value: 1}
          - {labels: '{alertname="RaftApplierHalted"}', value: 1}
          - {labels: '{alertname="RaftDiskStalled"}', value: 1}
          - {labels: '{alertname="RaftDiskFull"}', value: 1}
          - {labels: '{alertname="RaftLogIsLarge"}', value: 1}
          - {labels: '{alertname="RaftChangesLeaderOften"}', value: 1}
          - {labels: '{alertname="RaftAppliesSlowly"}', value: 1}
          - {labels: '{alertname="RaftSnapshotsFail"}', value: 1}
          - {labels: '{alertname="RaftDiskIsSlow"}', value: 1}
          - {labels: '{alertname="RaftRefusesProposals"}', value: 1}
          - {labels: '{alertname="RaftOutcomesUnknown"}', value: 1}
          - {labels: '{alertname="RaftSubscriberBlocks"}', value: 1}
          - {labels: '{alertname="RaftMemberFallsBehind"}', value: 1}
          - {labels: '{alertname="RaftHasNoRoomForCopy"}', value: 1}
          - {labels: '{alertname="RaftIsNotMeasured"}', value: 1}
          - {labels: '{alertname="RaftRestartsOften"}', value: 1}
          - {labels: '{alertname="RaftClocksDiffer"}', value: 1}
          - {labels: '{alertname="RaftMemberIsDown"}', value: 1}
          - {labels: '{alertname="RaftReplicasDiffer"}', value: 1}
          - {labels: '{alertname="RaftStateDiffers"}', value: 1}
          - {labels: '{alertname="RaftTwoGroups"}', value: 1}
          - {labels: '{alertname="RaftTwoHistories"}', value: 1}
          - {labels: '{alertname="RaftNotFounded"}', value: 1}
          - {labels: '{alertname="RaftClonedDisk"}', value: 1}
          - {labels: '{alertname="RaftLostEntries"}', value: 1}
          - {labels: '{alertname="RaftWriteUndone"}', value: 1}
          - {labels: '{alertname="RaftTimeAhead"}', value: 1}
          - {labels: '{alertname="RaftStoreNearlyFull"}', value: 1}
          - {labels: '{alertname="RaftIdempotencyKeysNearlyFull"}', value: 1}
          - {labels: '{alertname="RaftSessionsOrLocksNearlyFull"}', value: 1}
          - {labels: '{alertname="RaftCertificateExpires"}', value: 1}
          - {labels: '{alertname="RaftRefusesPeers"}', value: 1}
          - {labels: '{alertname="RaftWritesAreRefused"}', value: 1}
          - {labels: '{alertname="RaftCertificateHasExpired"}', value: 1}
          - {labels: '{alertname="RaftMostRequestsFail"}', value: 1}
          - {labels: '{alertname="RaftRequestsFail"}', value: 1}

  # Two healthy clusters, each a job: the leader of one is none of the other's. One member of the first is down for a minute.
  - interval: 1m
    input_series:
      - series: 'raft_has_leader{job="one",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_has_leader{job="one",instance="b",group="default"}'
        values: 1x30 0 1x60
      - series: 'raft_has_leader{job="one",instance="c",group="default"}'
        values: 1x90
      - series: 'raft_has_leader{job="two",instance="d",group="default"}'
        values: 1x90
      - series: 'up{job="one",instance="b"}'
        values: 1x30 0 1x60
      - series: 'process_start_time_seconds{job="one",instance="b"}'
        values: 1x30 2x60
      - series: 'raft_info{job="one",instance="a",group="default",version="1"}'
        values: 1x90
      - series: 'raft_peer_up{job="one",instance="a",group="default",peer="n2"}'
        values: 1x30 0 1x60
      - series: 'raft_leader_changes_total{job="one",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_peer_lag{job="one",instance="a",group="default",peer="n2"}'
        values: 20000-200x90
      - series: 'raft_http_request_duration_seconds_count{job="one",instance="a",route="/readyz",status="503"}'
        values: 0+10x90
      - series: 'raft_http_request_duration_seconds_count{job="one",instance="a",route="/v1/kv/{key}",status="200"}'
        values: 0+90x90
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[80m])
        eval_time: 80m
        exp_samples: []

  # Of three clusters in jobs of their own one has no leader, and is found.
  - interval: 1m
    external_labels:
      raft_repository_url: https://git.example.org/blob/main/
    input_series:
      - series: 'raft_has_leader{job="one",instance="a",group="default"}'
        values: 0x90
      - series: 'raft_has_leader{job="two",instance="b",group="default"}'
        values: 1x90
      - series: 'raft_has_leader{job="three",instance="c",group="default"}'
        values: 1x90
    alert_rule_test:
      - alertname: RaftHasNoLeader
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: page
              job: one
              group: default
            exp_annotations:
              summary: "one has no leader: nothing can be written"
              action: "Start the members that are down, until a majority of the voters is running. If all are running, check the connections between them, their disks and their logs. With servers or fixed members, force a new cluster only if a majority has lost its data for good, because that can lose writes. With a database, check the database first. The group stops during its outage, and then resumes automatically. With DNS discovery, do not restart all instances, because that loses the state. The group waits for pods whose machines are down. Force-deleting those pods ends the wait, but can lose acknowledged writes."
              runbook_url: "https://git.example.org/blob/main/server/docs/operating/troubleshooting.md#no-leader-rafthasnoleader"

  # All pods are one job. A cluster without a leader, one that is gone, and a member that is down are found beside healthy ones that have
  # members and groups of the same names.
  - interval: 1m
    input_series:
      - series: 'raft_has_leader{job="pods",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_cluster_info{job="pods",instance="a",group="default",cluster_id="well"}'
        values: 1x90
      - series: 'raft_has_leader{job="pods",instance="b",group="default"}'
        values: 1x90
      - series: 'raft_cluster_info{job="pods",instance="b",group="default",cluster_id="well"}'
        values: 1x90
      - series: 'raft_has_leader{job="pods",instance="c",group="default"}'
        values: 1x90
      - series: 'raft_cluster_info{job="pods",instance="c",group="default",cluster_id="well"}'
        values: 1x90
      - series: 'raft_has_leader{job="pods",instance="d",group="default"}'
        values: 0x90
      - series: 'raft_cluster_info{job="pods",instance="d",group="default",cluster_id="ill"}'
        values: 1x90
      - series: 'raft_has_leader{job="pods",instance="e",group="default"}'
        values: 0x90
      - series: 'raft_cluster_info{job="pods",instance="e",group="default",cluster_id="ill"}'
        values: 1x90
      - series: 'raft_has_leader{job="pods",instance="f",group="default"}'
        values: 0x90
      - series: 'raft_cluster_info{job="pods",instance="f",group="default",cluster_id="ill"}'
        values: 1x90
      - series: 'raft_has_leader{job="pods",instance="g",group="default"}'
        values: 1x5
      - series: 'raft_cluster_info{job="pods",instance="g",group="default",cluster_id="gone"}'
        values: 1x5
      - series: 'raft_peer_up{job="pods",instance="a",group="default",peer="n2"}'
        values: 1x90
      - series: 'raft_peer_up{job="pods",instance="d",group="default",peer="n2"}'
        values: 0x90
    promql_expr_test:
      - expr: group by (alertname, cluster_id, peer) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RaftHasNoLeader", cluster_id="ill"}', value: 1}
          - {labels: '{alertname="RaftIsSilent", cluster_id="gone"}', value: 1}
          - {labels: '{alertname="RaftMemberIsDown", cluster_id="ill", peer="n2"}', value: 1}

  # An upgrade has members tell their cluster, which is not silent because of that.
  - interval: 1m
    input_series:
      - series: 'raft_has_leader{job="one",instance="a",group="default"}'
        values: 1x90
      - series: 'raft_cluster_info{job="one",instance="a",group="default",cluster_id="prod"}'
        values: _x30 1x60
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[80m])
        eval_time: 80m
        exp_samples: []

  # An application has one gauge for a member that is behind. A server has two, and raises one alert.
  - interval: 1m
    input_series:
      - series: 'raft_member_behind{job="application",instance="a",group="shard-7"}'
        values: 1x30
      - series: 'raft_member_behind{job="server",instance="a",group="default"}'
        values: 1x30
      - series: 'raft_alarm{job="server",instance="a",group="default",kind="member-behind"}'
        values: 1x30
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="RaftMemberFallsBehind", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{job="application"}', value: 1}
          - {labels: '{job="server"}', value: 1}
