# Three regions on one machine, with TLS and access control. For trials: every container can read the CA's key.
#
#   mvn -DskipTests package && cd deploy/compose
#   docker compose up --detach --wait
#   docker compose run --rm skein status
#   docker compose exec us-a cat /etc/skein/secrets/root.key     the key for http://localhost:7203/console
#   docker compose kill us-a                                     loses a region
#   docker compose --profile monitoring up --detach              Grafana at http://localhost:3000
#   docker compose --profile monitoring down --volumes
#
# Nodes advertise their service names, which the host cannot resolve. On the host, use:
#
#   docker compose cp us-a:/etc/skein/secrets/ca.pem .
#   export SKEIN_TLS_TRUST=ca.pem SKEIN_API_KEY=$(docker compose exec -T us-a cat /etc/skein/secrets/root.key)
#   skein status --endpoints localhost:7201,localhost:7211,localhost:7221 --only-given-endpoints
name: skein

x-container: &container
  image: skein:0.3.0
  pull_policy: never
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  depends_on:
    secrets: {condition: service_completed_successfully}
  # The heap is 40 % of this.
  mem_limit: 1536m
  # A node takes up to 30 s to hand over its leaderships and sessions.
  stop_grace_period: 40s
  healthcheck:
    test: [CMD, curl, --fail, --silent, "http://127.0.0.1:7202/ready"]
    interval: 5s
    start_period: 2m

services:
  secrets:
    <<: *container
    build: {context: ../../dist/target/skein, dockerfile: ../../../deploy/Dockerfile}
    pull_policy: build
    entrypoint: [sh, /etc/skein/secrets.sh]
    volumes: ["secrets:/etc/skein/secrets", "./secrets.sh:/etc/skein/secrets.sh:ro"]

  us-a:
    <<: *node
    environment: {NODE_ID: us-a, NODE_REGION: us, EDGE_PORT: "7203"}
    ports: ["127.0.0.1:7201:7201", "127.0.0.1:7203:7203"]
    volumes: ["us-a:/var/lib/skein", "secrets:/etc/skein/secrets:ro", "./node.yaml:/etc/skein/node.yaml:ro"]

  eu-a:
    <<: *node
    environment: {NODE_ID: eu-a, NODE_REGION: eu, EDGE_PORT: "7213"}
    ports: ["127.0.0.1:7211:7201", "127.0.0.1:7213:7203"]
    volumes: ["eu-a:/var/lib/skein", "secrets:/etc/skein/secrets:ro", "./node.yaml:/etc/skein/node.yaml:ro"]

  ap-a:
    <<: *node
    environment: {NODE_ID: ap-a, NODE_REGION: ap, EDGE_PORT: "7223"}
    ports: ["127.0.0.1:7221:7201", "127.0.0.1:7223:7203"]
    volumes: ["ap-a:/var/lib/skein", "secrets:/etc/skein/secrets:ro", "./node.yaml:/etc/skein/node.yaml:ro"]

  # The command line, for `docker compose run`.
  skein:
    <<: *container
    profiles: [cli]
    entrypoint: [sh, /etc/skein/cli.sh]
    environment:
      SKEIN_ENDPOINTS: us-a:7201,eu-a:7201,ap-a:7201
      SKEIN_TLS_TRUST: /etc/skein/secrets/ca.pem
    volumes: ["secrets:/etc/skein/secrets:ro", "./cli.sh:/etc/skein/cli.sh:ro"]

  prometheus:
    image: prom/prometheus:v3.15.0
    profiles: [monitoring]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro

  grafana:
    image: grafana/grafana:13.2.3
    profiles: [monitoring]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/skein.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana-datasource.yaml:/etc/grafana/provisioning/datasources/prometheus.yaml:ro
      - ../monitoring/dashboard.json:/etc/grafana/skein.json:ro

volumes:
  secrets:
  us-a:
  eu-a:
  ap-a:
