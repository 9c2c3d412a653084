# Alert rules for Prometheus, for applications with tables.
# Give each application a job or a namespace of its own.
# server/docs/operating/metrics.md explains the meters, and jobs-and-pods.md beside it each alert.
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
          action: The troubles in /actuator/rafttables name the error. Remove its cause, or drop the timer or the event.
      - alert: RaftTableWorkIsOverdue
        expr: min by (job, namespace, kind) (raft_tables_backlog_delay_seconds) > 300
        labels:
          severity: page
        annotations:
          summary: "The {{ $labels.kind }} of {{ $labels.job }} are overdue by {{ $value | humanizeDuration }}"
          action: Look at the troubles in /actuator/rafttables. An event may be failing, or no instance may have the method.
      - alert: RaftTablesAreNearlyFull
        expr: max by (job, namespace) (raft_tables_size_bytes / raft_tables_quota_bytes) > 0.8
        for: 5m
        labels:
          severity: ticket
        annotations:
          summary: "The tables of {{ $labels.job }} take {{ $value | humanizePercentage }} of their quota"
          action: Full tables reject new rows. Remove rows, or raise reactor-raft.tables.quota together with the heap.
