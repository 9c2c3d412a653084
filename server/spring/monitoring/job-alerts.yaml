# An alert rule for Prometheus, for applications whose group remembers jobs. Give each application a job or a namespace of its own.
# server/docs/embedding/jobs.md explains the meter.
groups:
  - name: reactor-raft-jobs
    rules:
      # The least value counts: an instance that is cut off does not see the runs of the others.
      - alert: RaftJobIsOverdue
        expr: min by (job, namespace, job_id) (raft_job_overdue_seconds) > 300
        labels:
          severity: page
        annotations:
          summary: "The job {{ $labels.job_id }} of {{ $labels.job }} is overdue by {{ $value | humanizeDuration }}"
          action: Look at /actuator/raftjobs. An open run holds the next firing back, and without an answer the group lacks a majority.
