# The alerts and the dashboard expect the job `skein`, the node's id as `instance`, and the label `region`.
global:
  scrape_interval: 5s
  evaluation_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: skein
    static_configs:
      - {targets: ["us-a:7202"], labels: {instance: us-a, region: us}}
      - {targets: ["eu-a:7202"], labels: {instance: eu-a, region: eu}}
      - {targets: ["ap-a:7202"], labels: {instance: ap-a, region: ap}}
