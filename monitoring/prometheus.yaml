# Scrapes "dotkv demo --metrics-port 9401".
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: dotkv
    static_configs:
      - targets: ["127.0.0.1:9401", "127.0.0.1:9402", "127.0.0.1:9403"]
