rule_files:
  - ../../../../monitoring/job-alerts.yaml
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
              action: Look at /actuator/raftjobs. An open run holds the next firing back, and without an answer the group lacks a majority.
