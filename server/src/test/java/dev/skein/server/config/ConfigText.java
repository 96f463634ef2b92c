package dev.skein.server.config;

/** A good configuration to make bad ones from. */
final class ConfigText {

    static final String GOOD = """
            cluster:
              name: demo
              regions: [us, eu, ap]
              timing: global
              nodes:
                - {id: us-a, region: us, zone: a, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}
                - {id: eu-a, region: eu, zone: a, peer: "127.0.0.1:7102", client: "127.0.0.1:7202"}
                - {id: ap-a, region: ap, zone: a, peer: "127.0.0.1:7103", client: "127.0.0.1:7203"}
              namespaces:
                - {name: default, shards: 24, survivalGoal: REGION, homeRegion: us}
                - name: chat
                  retention: {age: 7d, bytes: 64MiB, messages: 1000, forgetChannelsAfter: 30d}
                  dedupWindow: 2m
                  messageSizeMax: 64KiB
                  fsync: interval
                  presence: {lease: 20s, joinLeave: asked}
                  edge: {publish: users, history: off, userLimited: true}
            node:
              id: us-a
              transport: plaintext
              dataDirectory: data/us-a
            """;

    /** Sets every key, apart from those that exclude each other. */
    static final String RICH = """
            cluster:
              name: rich
              seeds: ["seeds.example:7101"]
              founders: []
              regions: [eu, us, ap]
              timing:
                preset: atlantic
                zoneElectionTimeout: 400ms
                zoneElectionJitter: 120ms
                regionElectionTimeout: 1s
                regionElectionSpread: 300ms
                heartbeatDivisor: 4
              nodes:
                - {id: us-a, region: us, zone: a, peer: "us.example:7101", client: "us.example:7201"}
                - {id: eu-a, region: eu, zone: b, peer: "eu.example:7101", client: "eu.example:7201"}
                - {id: ap-a, region: ap, zone: c, peer: "[::1]:7101", client: "[::1]:7201"}
              namespaces:
                - {name: plain}
                - name: chat
                  shards: 7
                  survivalGoal: region
                  homeRegion: ap
                  voters: 5
                  fsync: interval
                  retention: {age: 7d, bytes: 64MiB, messages: 1000, forgetChannelsAfter: 30d}
                  dedupWindow: 2m
                  messageSizeMax: 64KiB
                  payload: json_object
                  presence: {enabled: true, lease: 20s, membersMax: 99, joinLeave: all}
                  edge: {subscribe: users, publish: subscribed_users, presence: subscribers, history: nobody,
                         positioning: always, recovery: never, delta: never, payload: json, userLimited: true}
            node:
              id: us-b
              region: us
              zone: b
              peer: "us-b.example:7101"
              client: "us-b.example:7201"
              role: storage
              listen: {peer: "0.0.0.0:7101", client: "0.0.0.0:7201"}
              transport: tls
              tls: {certificate: /etc/n.pem, key: /etc/n.key, ca: /etc/ca.pem, clientCertificates: required, reload: 1m}
              access:
                rootKey: /etc/root.key
                connectionMessagesPerSecond: 100
                connectionBytesPerSecond: 1MiB/s
                connectionStreams: 3
                tokens: {jwks: /etc/jwks.json, audience: skein, issuer: login, lifetimeMax: 2h, userClaim: uid}
                issuers:
                  - {secret: hunter2, profile: centrifugo, allow: ["subscribe=chat:*"], accepts: connection}
                  - {secretFile: /etc/secret, requiredClaims: [sub, EXP], clientPort: false}
                  - {jwks: /etc/other.json, audience: skein, issuer: other, holders: services}
                  - {publicKey: /etc/public.pem, audience: skein}
                  - {jwksUrl: "https://login.example/keys", jwksTrust: /etc/ca.pem, jwksRefresh: 1m, audience: skein}
                apiKeys:
                  - {key: hunter3}
                  - {name: shop, keyFile: /etc/shop.key, allow: "publish=orders:*", clientPort: true}
                guests: {allow: ["subscribe=news:*"]}
              edge:
                listen: "0.0.0.0:7300"
                advertised: "chat.example:443"
                transport: tls
                tls: {certificate: /etc/web.pem, key: /etc/web.key, reload: 2m}
                origins: ["https://*.example.com"]
                hosts: [chat.example]
                hooks:
                  - {event: connect, endpoint: "https://app.example/connect", allow: "subscribe=chat:*",
                     emulatedHeaders: [X-App],
                     httpHeaders: [Cookie], staticHeaders: [{name: X-Key, value: hunter4}], trust: /etc/ca.pem}
                  - {event: publish, endpoint: "http://app.example/publish", channels: ["chat:*"], timeout: 2s,
                     concurrency: 8, binaryEncoding: true, includeConnectionMeta: true,
                     secret: whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA}
                  - {event: rpc, endpoint: "http://app.example/rpc", methods: "orders.*",
                     statuses: [{status: 429, code: 111, message: "slow down", temporary: true}]}
              webhooks: {allow: ["https://app.example/hooks/"], trust: /etc/ca.pem, concurrency: 16}
              tracing: {endpoint: "http://127.0.0.1:4318/v1/traces", sampleOneIn: 100}
              dataDirectory: /var/lib/skein
              metrics: "127.0.0.1:7301"
              snapshotEntries: 1000
              snapshotBytes: 1GiB
              logSegmentBytes: 8MiB
              auditLogBytes: 128MiB
              diskStall: 2s
              diskStallEnd: 1m
              diskFreeMin: 1GB
              scrubBytesPerSecond: 1MiB
              scrubPause: 1h
              catchUpBytesPerSecond: 8MiB
              compression: zstd
              eventLoopThreads: 3
              sessionsMax: 1000
              replicasMax: 100
              featureLevelMax: 8
              shedding: {takesPerSecond: 50, tolerancePercent: 20, settled: 1m}
            """;

    /** The same with the namespace keys that were added after its hash was recorded. */
    static final String RICHEST =
            RICH.replace("homeRegion: ap\n", "homeRegion: ap\n      autoHome: true\n      regions: [ap, us, eu]\n");

    private ConfigText() {}

    /** The good text with one part replaced, which must be there. */
    static String with(String part, String replacement) {
        if (!GOOD.contains(part)) {
            throw new IllegalArgumentException("not in the good text: " + part);
        }
        return GOOD.replace(part, replacement);
    }
}
