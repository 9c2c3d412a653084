# Run by AlertsTest with promtool. These cases take days, so a step is half an hour. 72000 is the time after 20 hours.
rule_files:
  - ../../../../monitoring/alerts.yaml
evaluation_interval: 30m
tests:
  # No backup was ever taken. The cluster appears after 30 hours, and its first backup after 90 hours ends the alert.
  - interval: 30m
    input_series:
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="a",group="default"}'
        values: _x60 0x119 324000x20
      - series: 'raft_cluster_info{job="pods",instance="a",group="default",cluster_id="prod"}'
        values: _x60 1x140
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="b",group="default"}'
        values: _x60 0x140
      - series: 'raft_cluster_info{job="pods",instance="b",group="default",cluster_id="prod"}'
        values: _x60 1x140
    promql_expr_test:
      - expr: count by (cluster_id) (max_over_time(ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"}[56h]))
        eval_time: 56h
        exp_samples: []
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 57h
        exp_samples: [{labels: '{cluster_id="prod"}', value: 1}]
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 89h
        exp_samples: [{labels: '{cluster_id="prod"}', value: 1}]
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 90h
        exp_samples: []

  # Backups go to one member after the other. They do not count for another cluster of the same job.
  - interval: 30m
    input_series:
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="a",group="default"}'
        values: 0x39 72000x160
      - series: 'raft_cluster_info{job="pods",instance="a",group="default",cluster_id="prod"}'
        values: 1x200
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="b",group="default"}'
        values: 0x79 144000x120
      - series: 'raft_cluster_info{job="pods",instance="b",group="default",cluster_id="prod"}'
        values: 1x200
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="c",group="default"}'
        values: 0x119 216000x80
      - series: 'raft_cluster_info{job="pods",instance="c",group="default",cluster_id="prod"}'
        values: 1x200
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="d",group="default"}'
        values: 0x200
      - series: 'raft_cluster_info{job="pods",instance="d",group="default",cluster_id="other"}'
        values: 1x200
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 59h
        exp_samples: [{labels: '{cluster_id="other"}', value: 1}]
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 86h
        exp_samples: [{labels: '{cluster_id="other"}', value: 1}]

  # The member restarts after its backup, and later comes back at another address. That neither raises the alert nor delays it.
  - interval: 30m
    input_series:
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="a",group="default"}'
        values: 0x39 72000 0x20
      - series: 'raft_cluster_info{job="pods",instance="a",group="default",cluster_id="prod"}'
        values: 1x61
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="b",group="default"}'
        values: _x70 0x130
      - series: 'raft_cluster_info{job="pods",instance="b",group="default",cluster_id="prod"}'
        values: _x70 1x130
    promql_expr_test:
      - expr: count by (cluster_id) (max_over_time(ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"}[46h]))
        eval_time: 46h
        exp_samples: []
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 47h
        exp_samples: [{labels: '{cluster_id="prod"}', value: 1}]
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 100h
        exp_samples: [{labels: '{cluster_id="prod"}', value: 1}]

  # A clock was years ahead during the only backup.
  - interval: 30m
    input_series:
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="a",group="default"}'
        values: 0x3 99999999x196
      - series: 'raft_cluster_info{job="pods",instance="a",group="default",cluster_id="prod"}'
        values: 1x200
    promql_expr_test:
      - expr: count by (cluster_id) (ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"})
        eval_time: 27h
        exp_samples: [{labels: '{cluster_id="prod"}', value: 1}]

  # One cluster was taken down, and the members of another are too old to report backups.
  - interval: 30m
    input_series:
      - series: 'raft_backup_completed_timestamp_seconds{job="pods",instance="a",group="default"}'
        values: 0x10
      - series: 'raft_cluster_info{job="pods",instance="a",group="default",cluster_id="gone"}'
        values: 1x10
      - series: 'raft_cluster_info{job="pods",instance="b",group="default",cluster_id="old"}'
        values: 1x200
    promql_expr_test:
      - expr: count by (cluster_id) (max_over_time(ALERTS{alertname="RaftBackupIsOverdue",alertstate="firing"}[60h]))
        eval_time: 60h
        exp_samples: []
