# An example for Prometheus: one cluster, with the port of --metrics-listen, which needs no token, or that of
# --http-listen. Put alerts.yaml beside it.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  # The address of your copy of the repository, with which each alert's runbook_url begins:
  # external_labels: {raft_repository_url: "https://git.example.org/reactor-raft/blob/main/"}
# Alerts reach nobody without an Alertmanager:
# alerting: {alertmanagers: [{static_configs: [{targets: ["alertmanager:9093"]}]}]}
rule_files:
  - alerts.yaml
scrape_configs:
  - job_name: prod
    static_configs:
      - targets: [raft1:9101, raft2:9101, raft3:9101]
