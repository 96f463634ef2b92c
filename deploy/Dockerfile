# An image with the `skein` command. The build context is an installation: an unpacked archive, or in a checkout
#
#   mvn -DskipTests package
#   docker build -f deploy/Dockerfile -t skein:0.3.0 dist/target/skein
#
# By default it runs a node with the configuration /etc/skein/node.yaml. The root file system can be read-only, but
# /tmp must be writable and allow execution: RocksDB and Netty unpack their native libraries there.
ARG BASE=eclipse-temurin:25-jre-noble
FROM ${BASE}

# curl and jq serve health checks and the Helm chart's scripts. A new Docker volume inherits its directory's owner.
RUN apt-get update \
 && apt-get install --yes --no-install-recommends curl jq \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 skein \
 && useradd --uid 10001 --gid 10001 --home-dir /var/lib/skein --no-create-home --shell /usr/sbin/nologin skein \
 && mkdir /etc/skein \
 && install --directory --owner 10001 --group 10001 --mode 0700 /var/lib/skein /etc/skein/secrets

COPY . /opt/skein
ENV PATH=/opt/skein/bin:${PATH} SKEIN_CACHE=off

# Numeric, so that Kubernetes can verify runAsNonRoot.
USER 10001:10001
WORKDIR /var/lib/skein

# Peer, client, metrics, and browsers with the console.
EXPOSE 7200 7201 7202 7203

# The JVM replaces the script, so it receives SIGTERM and drains the node.
ENTRYPOINT ["skein"]
CMD ["server", "--config", "/etc/skein/node.yaml"]
