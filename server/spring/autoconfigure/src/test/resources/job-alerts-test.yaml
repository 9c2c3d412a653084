rule_files:
  - ../../../../monitoring/job-alerts.yaml
  - ../../../../monitoring/table-alerts.yaml
tests:
  - interval: 1m
    input_series:
      - {series: 'raft_job_overdue_seconds{job="orders", instance="a", job_id="invoices.send"}', values: 0+60x10}
      - {series: 'raft_job_overdue_seconds{job="orders", instance="b", job_id="invoices.send"}', values: 0+60x10}
      # Only the instance that is cut off takes this job for overdue.
      - {series: 'raft_job_overdue_seconds{job="orders", instance="a", job_id="mail.send"}', values: 0+60x10}
      - {series: 'raft_job_overdue_seconds{job="orders", instance="b", job_id="mail.send"}', values: 0x10}
    alert_rule_test:
      - {eval_time: 5m, alertname: RaftJobIsOverdue, exp_alerts: []}
      - eval_time: 6m
        alertname: RaftJobIsOverdue
        exp_alerts:
          - exp_labels: {severity: page, job: orders, job_id: invoices.send}
            exp_annotations:
              summary: The job invoices.send of orders is overdue by 6m 0s
              action: "Look the job up in /actuator/raftjobs. If that returns 503, start the members that are down, or fix the database. If no run is in progress, check the job's owner and next firing, and the owner's log. If a run hangs, freeing its lock aborts all runs on that instance, and the hanging thread may overlap with the next run. To free the lock, post {\"name\": \"JOB (run)\"} with the job's id as JOB to /actuator/raftjobs/free. That needs the header Content-Type: application/json, and management.endpoint.raftjobs.access=unrestricted. Without that access, delete the pod in which the run hangs. With DNS discovery, do so only if another member has the state."
              runbook_url: "server/docs/operating/troubleshooting.md#a-job-is-overdue-raftjobisoverdue"
  - interval: 1m
    input_series:
      - {series: 'raft_job_firings_total{job="orders", instance="a", job_id="mail", outcome="failed"}', values: 0x20 1x40}
      - {series: 'raft_job_firings_total{job="orders", instance="a", job_id="mail", outcome="merged"}', values: 0+1x60}
      # A new instance has reported the run before its first scrape.
      - {series: 'raft_job_firings_total{job="orders", instance="b", job_id="export", outcome="broken_off"}', values: _x21 1x40}
    alert_rule_test:
      - {eval_time: 20m, alertname: RaftJobLostAFiring, exp_alerts: []}
      - eval_time: 22m
        alertname: RaftJobLostAFiring
        exp_alerts:
          - exp_labels: {severity: ticket, job: orders, job_id: mail, outcome: failed}
            exp_annotations:
              summary: A firing of the job mail of orders has the outcome failed
              action: "Check the job's last run in /actuator/raftjobs. If the work still needs to be done, post the job's name to /actuator/raftjobs/run."
              runbook_url: "server/docs/operating/troubleshooting.md#a-firing-is-lost-raftjoblostafiring"
          - exp_labels: {severity: ticket, job: orders, job_id: export, outcome: broken_off}
            exp_annotations:
              summary: A firing of the job export of orders has the outcome broken_off
              action: "Check the job's last run in /actuator/raftjobs. If the work still needs to be done, post the job's name to /actuator/raftjobs/run."
              runbook_url: "server/docs/operating/troubleshooting.md#a-firing-is-lost-raftjoblostafiring"
      - {eval_time: 40m, alertname: RaftJobLostAFiring, exp_alerts: []}
  - interval: 1m
    input_series:
      # A takeover, and then an outage.
      - {series: 'raft_store_lease_held{job="orders", instance="a", group="default"}', values: 1 0 1 0x7}
      - {series: 'raft_store_lease_held{job="shop", instance="a", group="default"}', values: 1x10}
      # An instance that is cut off.
      - {series: 'raft_store_lease_held{job="shop", instance="b", group="default"}', values: 0x10}
    alert_rule_test:
      - {eval_time: 1m, alertname: RaftHasNoLease, exp_alerts: []}
      - eval_time: 4m
        alertname: RaftHasNoLease
        exp_alerts:
          - exp_labels: {severity: page, job: orders, group: default}
            exp_annotations:
              summary: The group of orders has no lease
              action: "Read the database's error in an instance's log, or under alarms in /actuator/raft. Check that the database is reachable and accepts writes, and that no transaction holds a lock on the table reactor_raft. The group then resumes automatically. Restarting the instances does not help. A failover to an asynchronous standby can lose acknowledged writes."
              runbook_url: "server/docs/operating/troubleshooting.md#no-lease-rafthasnolease"
  - interval: 1m
    input_series:
      - {series: 'raft_tables_backlog_failing{job="hall", instance="a", kind="events"}', values: 1x10}
      - {series: 'raft_tables_backlog_delay_seconds{job="hall", instance="a", kind="events"}', values: 0+60x10}
      # Only the instance that is cut off takes the timers for failing and overdue.
      - {series: 'raft_tables_backlog_failing{job="hall", instance="a", kind="timers"}', values: 0x10}
      - {series: 'raft_tables_backlog_failing{job="hall", instance="b", kind="timers"}', values: 1x10}
      - {series: 'raft_tables_backlog_delay_seconds{job="hall", instance="a", kind="timers"}', values: 0x10}
      - {series: 'raft_tables_backlog_delay_seconds{job="hall", instance="b", kind="timers"}', values: 0+60x10}
      - {series: 'raft_tables_unreadable_rows{job="hall", instance="a"}', values: 0x10}
      - {series: 'raft_tables_unreadable_rows{job="hall", instance="b"}', values: 2x10}
      - {series: 'raft_tables_heap_too_small{job="hall", instance="a"}', values: 1x10}
      - {series: 'raft_tables_heap_too_small{job="hall", instance="b"}', values: 0x10}
      - {series: 'raft_tables_size_bytes{job="hall", instance="a"}', values: 90x10}
      - {series: 'raft_tables_quota_bytes{job="hall", instance="a"}', values: 100x10}
      - {series: 'raft_tables_size_bytes{job="shop", instance="a"}', values: 70x10}
      - {series: 'raft_tables_quota_bytes{job="shop", instance="a"}', values: 100x10}
    alert_rule_test:
      - {eval_time: 4m, alertname: RaftTableWorkIsFailing, exp_alerts: []}
      - eval_time: 6m
        alertname: RaftTableWorkIsFailing
        exp_alerts:
          - exp_labels: {severity: ticket, job: hall, kind: events}
            exp_annotations:
              summary: hall has events whose method keeps failing
              action: "Read the method's error under troubles in /actuator/rafttables, and fix the method or the system that it calls. If the work is not needed, post its id to /actuator/rafttables/drop-timer or /actuator/rafttables/drop-event."
              runbook_url: "server/docs/operating/troubleshooting.md#rafttableworkisfailing"
      - {eval_time: 5m, alertname: RaftTableWorkIsOverdue, exp_alerts: []}
      - eval_time: 6m
        alertname: RaftTableWorkIsOverdue
        exp_alerts:
          - exp_labels: {severity: page, job: hall, kind: events}
            exp_annotations:
              summary: The events of hall are overdue by 6m 0s
              action: "Look at troubles in /actuator/rafttables. If the first event has an error, remove the cause or drop that event, because all later events wait for it."
              runbook_url: "server/docs/operating/troubleshooting.md#rafttableworkisoverdue"
      - eval_time: 6m
        alertname: RaftTablesAreNearlyFull
        exp_alerts:
          - exp_labels: {severity: ticket, job: hall}
            exp_annotations:
              summary: The tables of hall take 90% of their quota
              action: "See in /actuator/rafttables whether rows, events or idempotency keys have grown. Remove rows, shorten reactor-raft.tables.idempotency-window, or raise reactor-raft.tables.quota on all instances, to at most a third of the heap."
              runbook_url: "server/docs/operating/troubleshooting.md#rafttablesarenearlyfull"
      - eval_time: 6m
        alertname: RaftTableRowsAreUnreadable
        exp_alerts:
          - exp_labels: {severity: page, job: hall, instance: b}
            exp_annotations:
              summary: b cannot read some rows
              action: "Look at unreadableRows in /actuator/rafttables on that instance. Deploy the release that wrote the rows, or replace or remove them there."
              runbook_url: "server/docs/operating/troubleshooting.md#rafttablerowsareunreadable"
      - eval_time: 6m
        alertname: RaftTablesOutgrowTheHeap
        exp_alerts:
          - exp_labels: {severity: ticket, job: hall, instance: a}
            exp_annotations:
              summary: The tables take more than half of the heap of a
              action: "Raise -Xmx on that instance to at least three times the tables' size plus the application's own needs, or remove rows."
              runbook_url: "server/docs/operating/troubleshooting.md#rafttablesoutgrowtheheap"
