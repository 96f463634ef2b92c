# The configuration of every node of compose.yaml, which sets the variables.
cluster:
  name: demo
  regions: [us, eu, ap]
  founders: [us-a, eu-a, ap-a]
  seeds: ["us-a:7200", "eu-a:7200", "ap-a:7200"]
  namespaces:
    - {name: default, shards: 12, survivalGoal: REGION, homeRegion: us}

node:
  id: ${NODE_ID}
  region: ${NODE_REGION}
  zone: a
  # Other containers reach a node by its service name.
  peer: ${NODE_ID}:7200
  client: ${NODE_ID}:7201
  listen:
    peer: 0.0.0.0:7200
    client: 0.0.0.0:7201
  metrics: 0.0.0.0:7202
  dataDirectory: /var/lib/skein/data
  tls:
    certificate: /etc/skein/secrets/${NODE_ID}.pem
    key: /etc/skein/secrets/${NODE_ID}-key.pem
    trust: /etc/skein/secrets/ca.pem
  access:
    rootKey: /etc/skein/secrets/root.key
  edge:
    listen: 0.0.0.0:7203
    advertised: localhost:${EDGE_PORT}
    # Plain HTTP. Docker publishes the port on the host's loopback address only.
    transport: proxied
    origins: ["http://localhost:*"]
