# Alert rules for Prometheus, for applications with tables.
# Give each application a job or a namespace of its own.
# Each action and runbook_url is generated from server/docs/operating/troubleshooting.md. The link is a path in the repository,
# after the external label raft_repository_url if you set it. See server/docs/operating/metrics.md#alerts-and-dashboard.
groups:
  - name: reactor-raft-tables
    rules:
      # The least value counts: an instance that is cut off does not see what the others have done.
      - alert: RaftTableWorkIsFailing
        expr: min by (job, namespace, kind) (raft_tables_backlog_failing) > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "{{ $labels.job }} has {{ $labels.kind }} whose method keeps failing"
          action: "Read the method's error under troubles in /actuator/rafttables, and fix the method or the system that it calls. If the work is not needed, post its id to /actuator/rafttables/drop-timer or /actuator/rafttables/drop-event."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#rafttableworkisfailing"
      - alert: RaftTableWorkIsOverdue
        expr: min by (job, namespace, kind) (raft_tables_backlog_delay_seconds) > 300
        labels:
          severity: page
        annotations:
          summary: "The {{ $labels.kind }} of {{ $labels.job }} are overdue by {{ $value | humanizeDuration }}"
          action: "Look at troubles in /actuator/rafttables. If the first event has an error, remove the cause or drop that event, because all later events wait for it."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#rafttableworkisoverdue"
      - alert: RaftTablesAreNearlyFull
        expr: max by (job, namespace) (raft_tables_size_bytes / raft_tables_quota_bytes) > 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The tables of {{ $labels.job }} take {{ $value | humanizePercentage }} of their quota"
          action: "See in /actuator/rafttables whether rows, events or idempotency keys have grown. Remove rows, shorten reactor-raft.tables.idempotency-window, or raise reactor-raft.tables.quota on all instances, to at most a third of the heap."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#rafttablesarenearlyfull"
      - alert: RaftTableRowsAreUnreadable
        expr: raft_tables_unreadable_rows > 0
        for: 5m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} cannot read some rows"
          action: "Look at unreadableRows in /actuator/rafttables on that instance. Deploy the release that wrote the rows, or replace or remove them there."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#rafttablerowsareunreadable"
      - alert: RaftTablesOutgrowTheHeap
        expr: raft_tables_heap_too_small > 0
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The tables take more than half of the heap of {{ $labels.instance }}"
          action: "Raise -Xmx on that instance to at least three times the tables' size plus the application's own needs, or remove rows."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#rafttablesoutgrowtheheap"
