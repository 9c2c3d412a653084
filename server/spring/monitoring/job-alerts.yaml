# Alert rules for Prometheus, for applications whose group remembers jobs or meets in a database.
# Give each application a job or a namespace of its own.
# Each action and runbook_url is generated from server/docs/operating/troubleshooting.md. The link is a path in the repository,
# after the external label raft_repository_url if you set it. See server/docs/operating/metrics.md#alerts-and-dashboard.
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
          action: "Look the job up in /actuator/raftjobs. If that returns 503, start the members that are down, or fix the database. If no run is in progress, check the job's owner and next firing, and the owner's log. If a run hangs, freeing its lock aborts all runs on that instance, and the hanging thread may overlap with the next run. To free the lock, post {\"name\": \"JOB (run)\"} with the job's id as JOB to /actuator/raftjobs/free. That needs the header Content-Type: application/json, and management.endpoint.raftjobs.access=unrestricted. Without that access, delete the pod in which the run hangs. With DNS discovery, do so only if another member has the state."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-job-is-overdue-raftjobisoverdue"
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
          action: "Check the job's last run in /actuator/raftjobs. If the work still needs to be done, post the job's name to /actuator/raftjobs/run."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#a-firing-is-lost-raftjoblostafiring"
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
          action: "Read the database's error in an instance's log, or under alarms in /actuator/raft. Check that the database is reachable and accepts writes, and that no transaction holds a lock on the table reactor_raft. The group then resumes automatically. Restarting the instances does not help. A failover to an asynchronous standby can lose acknowledged writes."
          runbook_url: "{{ $externalLabels.raft_repository_url }}server/docs/operating/troubleshooting.md#no-lease-rafthasnolease"
