---
# Prometheus for Tidemark. Beside it belong alerts.yml and two lists of targets, each like this:
#
#   - targets: [host1:9094, host2:9094, host3:9094]
#     labels: {cluster: production}
#
# Brokers serve metrics at http.listeners, ZooKeeper at metricsProvider.httpPort (7000).
# Alerts and dashboards rely on the names of the two jobs and on the label cluster.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

# Without an Alertmanager, alerts are only shown. Its usual port, 9093, is also that of a broker's peer listener.
# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["alertmanager:9093"]

scrape_configs:
  - job_name: tidemark
    file_sd_configs:
      - files: [targets/tidemark.yml]
  - job_name: zookeeper
    file_sd_configs:
      - files: [targets/zookeeper.yml]
