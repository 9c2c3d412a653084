# Alert rules for Prometheus, for applications whose group remembers jobs or meets in a database.
# Give each application a job or a namespace of its own.
# server/docs/operating/metrics.md explains the meters, and troubleshooting.md beside it each alert.
groups:
  - name: reactor-raft-jobs
    rules:
      # The least value counts: an instance that is cut off does not see the runs of the others.
      # "(others)" stands for other jobs on each instance, so its highest value counts.
      - alert: RaftJobIsOverdue
        expr: >-
          min by (job, namespace, job_id) (raft_job_overdue_seconds{job_id!="(others)"}) > 300
          or max by (job, namespace, job_id) (raft_job_overdue_seconds{job_id="(others)"}) > 300
        labels:
          severity: page
        annotations:
          summary: "The job {{ $labels.job_id }} of {{ $labels.job }} is overdue by {{ $value | humanizeDuration }}"
          action: >-
            Look at /actuator/raftjobs. Without an answer the group lacks a majority. An open run of this job or another may hang.
            If the leader lacks the job, give the job a leadership of its own.
      # The second term is for a new instance, which may report a firing before its first scrape.
      - alert: RaftJobLostAFiring
        expr: >-
          count by (job, namespace, job_id, outcome) (
          increase(raft_job_firings_total{outcome=~"failed|broken_off|missed|unknown"}[15m]) > 0
          or (raft_job_firings_total{outcome=~"failed|broken_off|missed|unknown"} > 0
          unless last_over_time(raft_job_firings_total[1d] offset 15m)))
        labels:
          severity: ticket
        annotations:
          summary: "A firing of the job {{ $labels.job_id }} of {{ $labels.job }} has the outcome {{ $labels.outcome }}"
          action: Look at the last run in /actuator/raftjobs. If the work is still to be done, post to /actuator/raftjobs/run.
  - name: reactor-raft-database
    rules:
      # One instance with the lease is enough. A takeover after a crash takes less than the minute.
      - alert: RaftHasNoLease
        expr: max by (job, namespace, group) (raft_store_lease_held) == 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The group of {{ $labels.job }} has no lease"
          action: Locks and jobs stand still. The health of raft and the log name the cause. Look at the database first.
      # Only instances with the lease count: one that is cut off does not hear of later saves.
      - alert: RaftStateIsNotSaved
        expr: max by (job, namespace, group) (raft_store_unsaved_age_seconds and raft_store_lease_held == 1) > 300
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "The state of {{ $labels.job }} has had unsaved changes for {{ $value | humanizeDuration }}"
          action: A crash of all instances would lose these changes. The health of raft and the log of the leader name the cause.
