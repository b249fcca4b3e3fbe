# Prometheus, Alertmanager and Grafana beside deploy/production/compose.yaml, in whose folder you run:
#
#   cp ../monitoring/alertmanager.yml .     then set the receivers in it
#   docker compose up -d                    first add this file to the end of COMPOSE_FILE in .env (docs/operations/alerting.md)
#
# .env needs a GRAFANA_PASSWORD for its user admin, too. All three listen on this machine only: ssh -L
# 3000:127.0.0.1:3000 tunnels to Grafana.

x-watcher: &watcher
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  pids_limit: 256

services:
  prometheus:
    <<: *watcher
    image: prom/prometheus:v2.53.3
    entrypoint: [/bin/sh, -c]
    command:
      - |
        echo '[{"targets": ["blackbox-exporter:9115"], "labels": {"job": "site", "instance": "${APP_URL:?.env}/login",
          "__metrics_path__": "/probe", "__param_target": "${APP_URL:?.env}/login"}}]' >/tmp/site.json
        exec prometheus --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/prometheus --storage.tsdb.retention.time=90d
    volumes:
      - ../monitoring/compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    ports: ["127.0.0.1:9090:9090"]

  alertmanager:
    <<: *watcher
    image: prom/alertmanager:v0.27.0
    volumes: ["./alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro", "alertmanager:/alertmanager"]
    ports: ["127.0.0.1:9093:9093"]

  grafana:
    <<: *watcher
    image: grafana/grafana:11.4.0
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:?.env}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    volumes: ["../monitoring/grafana:/etc/grafana/provisioning:ro", "grafana:/var/lib/grafana"]
    ports: ["127.0.0.1:3000:3000"]

  postgres-exporter:
    <<: *watcher
    image: quay.io/prometheuscommunity/postgres-exporter:v0.17.1
    environment: {DATA_SOURCE_NAME: "${MIGRATE_DATABASE_URL:?.env}", PGSSLMODE: "${PGSSLMODE:-disable}"}

  node-exporter:
    <<: *watcher
    image: quay.io/prometheus/node-exporter:v1.8.2
    command: ["--path.rootfs=/host"]
    pid: host
    volumes: ["/:/host:ro,rslave"]

  blackbox-exporter:
    <<: *watcher
    image: quay.io/prometheus/blackbox-exporter:v0.25.0

volumes:
  prometheus:
  alertmanager:
  grafana:
