# A node of a cluster in three regions. Copy this file to /etc/skein/node.yaml on every machine and edit it.
#
#   skein server --config node.yaml --check-config    reports every problem
#   skein server --config node.yaml --print-config    shows and explains every key, with its default

# This part is the same on the founding nodes. A node that joins later needs only `name` and `seeds`.
cluster:
  name: example
  # In order of preference. Afterwards, change them with `skein regions`.
  regions: [us, eu, ap]
  # The founding nodes. Nodes connect to the peer address, and clients to the client address.
  nodes:
    - {id: us-a, region: us, zone: a, peer: "us-a.example.com:7200", client: "us-a.example.com:7201"}
    - {id: eu-a, region: eu, zone: a, peer: "eu-a.example.com:7200", client: "eu-a.example.com:7201"}
    - {id: ap-a, region: ap, zone: a, peer: "ap-a.example.com:7200", client: "ap-a.example.com:7201"}
  # Created at the first start. Afterwards, change them with `skein namespaces`.
  namespaces:
    - name: default
      shards: 24
      survivalGoal: REGION
      homeRegion: us
      # Messages are kept for ever. To remove old ones:
      # retention: {age: 30d}

# This part is the node's own.
node:
  id: us-a
  dataDirectory: /var/lib/skein
  # Prometheus metrics and health checks, over plain HTTP.
  metrics: "127.0.0.1:7202"
  # To try TLS, create these files with: skein certificates --cluster example --node us/us-a --directory /etc/skein
  tls:
    certificate: /etc/skein/us-a.pem
    key: /etc/skein/us-a-key.pem
    trust: /etc/skein/ca.pem
  # Whatever no credential allows is denied. To create the root key:
  #   (umask 077; printf 'root.%s\n' "$(openssl rand -hex 32)" > /etc/skein/root.key)
  access:
    rootKey: /etc/skein/root.key
  # The gateway for browsers and phones, and the console. Other addresses than loopback need edge.tls or a proxy.
  edge:
    listen: "127.0.0.1:7203"
    origins: ["https://app.example.com"]
