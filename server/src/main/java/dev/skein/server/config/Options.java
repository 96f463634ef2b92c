package dev.skein.server.config;

import static dev.skein.server.config.ValueType.matching;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.DiskRules;
import dev.skein.replication.ScrubConfig;
import dev.skein.replication.control.ReplicaBudget;
import dev.skein.server.config.Timing.Preset;
import dev.skein.server.config.TransportConfig.ClientCertificates;
import dev.skein.server.config.allow.AllowList;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * The option table: every key of the configuration file, in the order in which it is printed.
 *
 * <p>The defaults below {@code cluster:} and the {@link Timing} presets are part of the {@link ClusterHash}, which is
 * part of the cluster id in every data directory, so they never change. They are literals on purpose: the defaults of
 * the admin API may change without locking a node out.
 */
final class Options {

    private static final ValueType<String> NODE_NAME =
            matching("[a-z][a-z0-9-]{0,62}", "1 to 63 lower-case letters, digits or '-', starting with a letter");
    private static final ValueType<String> PLACE = ValueType.text(NodeEntry.PLACE, NodeEntry.PLACE_EXPECTED);
    private static final ValueType<String> ADDRESS = ValueType.text(Address::isReachable, Address.REACHABLE);
    private static final ValueType<String> CLUSTER_NAME =
            matching("[a-z][a-z0-9-]{0,31}", "1 to 32 lower-case letters, digits or '-', starting with a letter");
    private static final long TIB = 1L << 40;
    private static final String PEM = "a PEM file";
    private static final ValueType<String> LISTEN_ADDRESS = ValueType.text(Address::isValid, Address.EXPECTED);
    private static final ValueType<String> ORIGIN = ValueType.text(
            Pattern.compile("(?i)\\*|[a-z]+://[^/\\s]+").asMatchPredicate(),
            "an origin such as https://chat.example.com, or *");
    private static final ValueType<String> HOST_NAME = ValueType.text(
            Pattern.compile("[\\w.*-]+|\\[[\\p{XDigit}:.]+]").asMatchPredicate(),
            "a host without scheme and port, such as chat.example.com or *.example.com");
    private static final ValueType<String> SECRET_TEXT =
            ValueType.text(Secret::isSecret, "1 to " + Secret.LENGTH_MAX + " characters");
    private static final ValueType<String> URL =
            ValueType.text(IssuerConfig::isHttps, "an https:// URL without user name or password");
    private static final ValueType<String> CLAIM =
            ValueType.text(text -> text.matches("(?i)sub|aud|iat|exp"), "sub, aud, iat or exp");
    private static final ValueType<String> KEY_NAME =
            ValueType.text(text -> text.matches("[\\w.-]{1,64}"), "1 to 64 letters, digits and ._-");

    private static final ValueType<String> ENDPOINT = ValueType.text(
            HookConfig::isEndpoint, "an http:// or https:// URL without user name, password or fragment");
    private static final ValueType<String> URL_PREFIX = ValueType.text(AllowList::isEntry, AllowList.EXPECTED);
    private static final ValueType<String> CHANNELS =
            ValueType.text(HookConfig::isChannelPattern, "namespace:name, namespace:prefix* or *");
    private static final ValueType<String> METHODS = matching("[^*]{1,255}\\*?|\\*", "a method, or a prefix and *");
    private static final ValueType<String> HEADER_NAME = ValueType.text(
            HookConfig::isHeaderName, "a header name other than Host, Content-Type and those of the connection");
    private static final ValueType<String> HEADER_VALUE =
            ValueType.text(HookConfig::isHeaderValue, "1 to " + Secret.LENGTH_MAX + " printable ASCII characters");
    private static final ValueType<String> SIGNING_SECRET =
            ValueType.text(SigningKey::isSecret, "whsec_ and 24 to 64 bytes in base64");

    // spotless:off
    static final Option<String> CLUSTER = Option.group("cluster").required()
            .help("Names the cluster, and says how to find it or how to found it.")
            .details("To join, a node needs only `name` and `seeds`. To found a cluster, give every founder the same")
            .details("`regions` and `namespaces`, and either `nodes` or `founders`. Later edits of those are ignored.");
    static final Option<String> NAME = CLUSTER.text("name", CLUSTER_NAME.unquoted()).required()
            .help("Name of the cluster.");
    static final Option<String> SEEDS = CLUSTER.text("seeds", ADDRESS).list().byDefault("`[]`")
            .help("Peer addresses of some storage nodes. One that responds is enough.")
            .details("A host name may have several addresses, or none yet. Required without `nodes`.");
    static final Option<String> FOUNDERS = CLUSTER.text("founders", NODE_NAME).list().byDefault("`[]`")
            .help("Instead of nodes: ids of the nodes that found the cluster, wherever they run.")
            .details("The first must be among the seeds. It founds the cluster once all the others have called it.");
    static final Option<String> REGIONS = CLUSTER.text("regions", PLACE).list()
            .help("The first regions, in order of preference: the first is the default home region.")
            .details("Required with `nodes`, `founders` or `namespaces`.");

    static final Option<Preset> TIMING = CLUSTER.word("timing", Preset.AUTO)
            .byDefault("`auto`; without `nodes` and `founders`, what the cluster was founded with")
            .help("Raft timeouts: auto follows measured round trips.")
            .help("Or a preset (lan, close, atlantic, global), or these values.");
    static final Option<Preset> PRESET = TIMING.word("preset", Preset.LAN)
            .values("one of lan, close, atlantic, global").details("Sets the defaults of the others.");
    static final Option<Duration> ZONE_TIMEOUT = election("zoneElectionTimeout", 50)
            .help("Election timeout for voters in one region. Higher: slower failover. Lower: needless elections.");
    static final Option<Duration> ZONE_SPREAD = election("zoneElectionSpread", 10).alias("zoneElectionJitter")
            .help("Random jitter added to it. Higher: slower failover. Lower: candidates collide.");
    static final Option<Duration> REGION_TIMEOUT = election("regionElectionTimeout", 50)
            .help("The same across regions; at least the heartbeat interval + the largest round trip + 200ms.")
            .help("Higher: slower failover. Lower: needless elections.");
    static final Option<Duration> REGION_SPREAD = election("regionElectionSpread", 10).alias("regionElectionJitter")
            .help("Random jitter added to it; about 2 times the largest round trip.");
    static final Option<Long> HEARTBEAT_DIVISOR = TIMING.number("heartbeatDivisor", 2, 2, 20).byDefault("the preset's")
            .help("Heartbeats per election timeout. Higher: more idle load. Lower: less tolerance of packet loss.");

    static final Option<String> NODES = CLUSTER.mapping("nodes").list()
            .help("Founding members: they form the cluster and its control group when it first starts.")
            .details("Their peer addresses also serve as seeds.");
    static final Option<String> FOUNDER_ID = NODES.text("id", NODE_NAME).required().details("Unique in the cluster.");
    static final Option<String> FOUNDER_REGION = NODES.text("region", PLACE).required()
            .details("One of `cluster.regions`.");
    static final Option<String> FOUNDER_ZONE = NODES.text("zone", PLACE).required()
            .details("Failure domain in the region.");
    static final Option<String> FOUNDER_PEER = NODES.text("peer", ADDRESS).required()
            .details("Where other nodes reach it.");
    static final Option<String> FOUNDER_CLIENT = NODES.text("client", ADDRESS).required()
            .details("Where clients reach it.");

    static final Option<String> NAMESPACES = CLUSTER.add(NamespaceKeys.NAMESPACES);

    static final Option<String> NODE = Option.group("node").required().help("Settings of this node.");
    static final Option<String> ID = NODE.text("id", NODE_NAME).required()
            .help("Unique in the cluster, stable over restarts.");
    static final Option<NodeConfig.Role> ROLE = NODE.word("role", NodeConfig.Role.STORAGE)
            .help("storage or gateway. A gateway holds connections and stores nothing.")
            .details("A gateway needs no `zone` and no `dataDirectory`.");
    static final Option<String> REGION = place("region", PLACE)
            .comment("A founding member's place and addresses come from the cluster part.")
            .details("One of the cluster's regions.");
    static final Option<String> ZONE = place("zone", PLACE).help("Failure domain in the region.");
    static final Option<String> PEER = place("peer", ADDRESS).help("Where other nodes reach it.");
    static final Option<String> CLIENT = place("client", ADDRESS).help("Where clients reach it.");

    static final Option<String> NODE_LISTEN = NODE.mapping("listen")
            .help("Where the ports are bound, if not at the advertised addresses: behind NAT, or in a container.");
    static final Option<String> PEER_LISTEN = NODE_LISTEN.text("peer", ADDRESS).byDefault("`node.peer`")
            .help("The port for other nodes. The host 0.0.0.0 stands for all interfaces.");
    static final Option<String> CLIENT_LISTEN = NODE_LISTEN.text("client", ADDRESS).byDefault("`node.client`")
            .help("The port for clients.");

    static final Option<TransportConfig.Kind> TRANSPORT = NODE.word("transport", TransportConfig.Kind.TLS)
            .help("tls or plaintext, the latter on loopback addresses only.");
    static final Option<String> TLS = NODE.mapping("tls")
            .help("The node's certificate and key, and the CA certificates. `skein certificates` creates a set.");
    static final Option<Path> CERTIFICATE = TLS.path("certificate", PEM).required()
            .comment("PEM: names this node, skein://CLUSTER/node/REGION/NODE.")
            .details("The certificate and its chain. It names the node as `skein://CLUSTER/node/REGION/NODE`.");
    static final Option<Path> KEY = TLS.path("key", PEM).required().help("PEM: its private key, not encrypted.");
    static final Option<Path> TRUST = TLS.path("trust", PEM).required().alias("ca")
            .help("PEM: the trusted CA certificates.");
    static final Option<ClientCertificates> CLIENT_CERTIFICATES =
            TLS.word("clientCertificates", ClientCertificates.OPTIONAL)
            .help("optional or required: whether clients must have a certificate from one of these CAs.");
    static final Option<Duration> RELOAD =
            TLS.duration("reload", TransportConfig.RELOAD_DEFAULT, ofMillis(100), ofDays(1))
            .help("How often the files are checked for changes; no restart is needed.");

    static final Option<String> ACCESS = NODE.mapping("access")
            .help("Authentication. Whatever no credential allows is denied.")
            .details("In place of the mapping, `none` lets anyone do anything. So does leaving it out, which only a node"
                    + " on loopback addresses accepts.")
            .unset("{}   Authentication by API keys and tokens. Unset, on loopback only, or none: anyone may do anything.");
    static final Option<Path> ROOT_KEY = ACCESS.path("rootKey", "a file")
            .help("File with root.SECRET, a key with every permission on this node.")
            .details("The secret has 32 to 256 characters. The file is read at start.");
    static final Option<Long> MESSAGE_RATE = ACCESS.number("connectionMessagesPerSecond", 0, 0, 1_000_000_000)
            .comment("Per connection; 0: no limit.")
            .details("Published messages and reads per connection; 0: no limit.");
    static final Option<Long> BYTE_RATE = ACCESS.size("connectionBytesPerSecond", 0, 0, 1L << 40)
            .comment("Per connection; 0B: no limit.").details("Published bytes per connection; 0B: no limit.");
    static final Option<Long> STREAMS = ACCESS.number("connectionStreams", 0, 0, Limits.SESSIONS_MAX)
            .help("Concurrent sessions per connection; 0: no limit.");

    static final Option<String> TOKENS = ACCESS.mapping("tokens").details("One issuer of signed tokens.");
    static final Option<Path> JWKS = TOKENS.path("jwks", "a file with a JWK set; for a URL, use jwksUrl")
            .help("JWK set that verifies tokens; reloaded every second.");
    static final Option<Path> PUBLIC_KEY = TOKENS.path("publicKey", "a PEM file")
            .help("PEM key that verifies tokens; reloaded every second.")
            .details("An RSA, EC or Ed25519 public key, or a certificate.");
    static final Option<String> SECRET = secret(TOKENS, "secret")
            .details("A shared HMAC secret of at least 32 bytes.");
    static final Option<Path> SECRET_FILE = secretFile(TOKENS, "secretFile")
            .details("The same secret from a file, which is reloaded every second.");
    static final Option<String> JWKS_URL = TOKENS.text("jwksUrl", URL)
            .help("JWK set that verifies tokens.")
            .details("While fetches fail, the last good set stays in use. It is kept in memory only.");
    static final Option<Path> JWKS_TRUST = TOKENS.path("jwksTrust", "a PEM file").byDefault("Java's trust store")
            .help("Trusted CAs for that URL.");
    static final Option<Duration> JWKS_REFRESH = TOKENS.duration("jwksRefresh", ofMinutes(5), ofSeconds(1), ofDays(1))
            .help("Time between fetches. Higher: a withdrawn key is accepted for longer. Lower: more requests.");
    static final Option<ClaimRules.Profile> PROFILE = TOKENS.word("profile", ClaimRules.Profile.STRICT)
            .help("strict, or centrifugo: accept what Centrifugo accepts.");
    static final Option<String> AUDIENCE = TOKENS.text("audience", filled("the value that the aud claim must contain"))
            .help("A value that aud must contain.")
            .details("Required if `requiredClaims` has `aud`.");
    static final Option<String> ISSUER = TOKENS.text("issuer", filled("the value of the iss claim"))
            .help("The required value of iss.");
    static final Option<String> REQUIRED_CLAIMS = TOKENS.text("requiredClaims", CLAIM).list()
            .byDefault("all four; with the profile `centrifugo`, none")
            .help("Claims that every token must have.");
    static final Option<Duration> LIFETIME_MAX =
            TOKENS.duration("lifetimeMax", ofDays(1), ofSeconds(1), ofMillis(Limits.TOKEN_LIFETIME_MS_MAX))
            .help("From iat to exp. Higher: fewer refreshes. Lower: stolen tokens expire sooner.")
            .details("The default applies only if the profile is `strict` and `exp` is required.");
    static final Option<String> USER_CLAIM = TOKENS.value("userClaim", "sub", filled("the name of a claim"))
            .help("The claim that names the user.");
    static final Option<String> TOKEN_ALLOW = rules(TOKENS).help("Capabilities of tokens without a caps claim.");
    static final Option<IssuerConfig.Holders> HOLDERS = TOKENS.word("holders", IssuerConfig.Holders.USERS)
            .help("Who holds these tokens: users or services.")
            .details("Private channels, namespace options and hooks apply to users at every port, and users cannot"
                    + " consume groups. Services are limited only by their capabilities.");
    static final Option<IssuerConfig.Accepts> ACCEPTS = TOKENS.word("accepts", IssuerConfig.Accepts.ALL)
            .help("Token types: all, connection or subscription.");
    static final Option<Boolean> TOKEN_CLIENT_PORT = TOKENS.value("clientPort", true, ValueType.FLAG)
            .byDefault("`true`; with the profile `centrifugo`, `false`")
            .help("false: only the gateway accepts these tokens.");

    static final Option<String> ISSUERS = ACCESS.mapping("issuers").list()
            .details("More issuers, tried in order. The first that accepts a token decides what it allows.");

    static final Option<String> API_KEYS = ACCESS.mapping("apiKeys").list()
            .details("API keys of your choice. Each has either `key` or `keyFile`.");
    static final Option<String> API_KEY_NAME = API_KEYS.text("name", KEY_NAME).byDefault("`api-1`, `api-2` and so on")
            .details("Names it in messages.");
    static final Option<String> API_KEY = secret(API_KEYS, "key").details("What callers send.");
    static final Option<Path> API_KEY_FILE = secretFile(API_KEYS, "keyFile")
            .details("The same key from a file, which is reloaded every second.");
    static final Option<String> KEY_ALLOW = rules(API_KEYS).byDefault("publish, subscribe, history, presence, delete and admin on `*`").help("Its capabilities.");
    static final Option<Boolean> KEY_CLIENT_PORT = API_KEYS.value("clientPort", false, ValueType.FLAG)
            .help("false: only the server API and the gateway accept it.");

    static final Option<String> GUESTS = ACCESS.mapping("guests").details("Admits gateway clients without a token.");
    static final Option<String> GUEST_ALLOW = rules(GUESTS)
            .help("Capabilities of gateway clients without a token.")
            .details("Only `publish`, `subscribe`, `history` and `presence` are allowed.");

    static {
        ISSUERS.children.addAll(TOKENS.children);
    }

    static final Option<String> EDGE = NODE.mapping("edge")
            .help("The gateway for browsers and phones.")
            .unset("{}   The gateway for browsers and phones; unset: none.");
    static final Option<String> LISTEN = EDGE.text("listen", LISTEN_ADDRESS).required().help("Where it listens.");
    static final Option<String> EDGE_ADVERTISED = EDGE
            .text("advertised", ValueType.text(text -> AdvertisedUrl.parse(text).isPresent(), AdvertisedUrl.EXPECTED))
            .byDefault("`listen`")
            .help("Where browsers reach it, as reported by status, the console and `skein.gateways`.")
            .details("Nodes behind one load balancer give its address. Without it, clients are told only of a gateway"
                    + " on loopback. The gateway serves all routes but the console with and without the URL's path.");
    static final Option<Long> EDGE_SUBSCRIPTIONS_MAX = EDGE
            .number("subscriptionsMax", EdgeConfig.SUBSCRIPTIONS_DEFAULT, 1, 10_000)
            .help("Subscriptions of one connection; more get error 106. Higher: one client can use more memory.");
    static final Option<EdgeConfig.Transport> EDGE_TRANSPORT = EDGE.word("transport", EdgeConfig.Transport.PLAINTEXT)
            .byDefault("`tls` if `node.edge.tls` is set, otherwise `plaintext`")
            .help("tls: by the port itself; proxied: by a proxy before it; plaintext: on loopback only.");
    static final Option<String> EDGE_TLS = EDGE.mapping("tls").details("Independent of `node.tls`.");
    static final Option<Path> EDGE_CERTIFICATE = EDGE_TLS.path("certificate", PEM).required()
            .comment("PEM: what clients see, and who signed it.").details("The certificate chain that clients see.");
    static final Option<Path> EDGE_KEY = EDGE_TLS.add(KEY);
    static final Option<String> EDGE_VERSION_MIN =
            EDGE_TLS.value("versionMin", "1.3", ValueType.text(text -> text.matches("1\\.[23]"), "1.2 or 1.3"))
            .help("1.2 also admits older devices and proxies, with ECDHE and AEAD ciphers only.");
    static final Option<Duration> EDGE_RELOAD = EDGE_TLS.add(RELOAD);
    static final Option<String> ORIGINS = EDGE.text("origins", ORIGIN).list().byDefault("`[]`")
            .help("Allowed browser origins; other clients are not checked.")
            .details("A `*` matches any characters. Pages of other origins get 403.");
    static final Option<String> HOSTS = EDGE.text("hosts", HOST_NAME).list().byDefault("`[]`")
            .help("Host names under which the gateway responds, besides loopback and its own addresses.")
            .details("With `access` and no names, it responds under any. A `*` matches any characters. Other hosts get"
                    + " 403, except at `/health` and `/ready`.");

    static final Option<String> HOOKS = EDGE.mapping("hooks").list().alias("proxies")
            .help("HTTP endpoints that the gateway asks about its clients, in the format of Centrifugo's proxy.");
    static final Option<HookConfig.Event> HOOK_EVENT = HOOKS.word("event", HookConfig.Event.CONNECT).required()
            .details("What the endpoint is asked about. Of the hooks that match an event, the first is asked.");
    static final Option<String> HOOK_ENDPOINT = HOOKS.text("endpoint", ENDPOINT).required().alias("url")
            .help("Receives the POST requests. Redirects are not followed.");
    static final Option<String> HOOK_CHANNELS = HOOKS.text("channels", CHANNELS).list().byDefault("all channels")
            .help("The channels of a subscribe, sub_refresh or publish hook.");
    static final Option<String> HOOK_METHODS = HOOKS.text("methods", METHODS).list().byDefault("all methods")
            .help("The methods of an rpc hook.");
    static final Option<String> HOOK_ALLOW = rules(HOOKS)
            .help("Capabilities of the clients that a connect hook admits.")
            .details("Only `publish`, `subscribe`, `history` and `presence` are allowed.");
    static final Option<Duration> HOOK_TIMEOUT = HOOKS.duration("timeout", ofSeconds(1), ofMillis(10), ofSeconds(30))
            .help("Without a response by then, the client gets a temporary error.")
            .details("Includes the wait for a free request. SDKs give up after 5 s by default.");
    static final Option<Long> HOOK_CONCURRENCY = HOOKS.number("concurrency", 64, 1, 4_096)
            .help("Requests in flight; others wait. Higher: more load on the backend. Lower: more timeouts.");
    static final Option<Path> HOOK_TRUST = HOOKS.path("trust", PEM).byDefault("Java's trust store")
            .help("Trusted CAs for the endpoint, read at start.");
    static final Option<String> HOOK_HEADERS = HOOKS.text("httpHeaders", HEADER_NAME).list().byDefault("`[]`")
            .help("Headers of the client's connection request that are forwarded, such as Cookie.");
    static final Option<String> HOOK_EMULATED = HOOKS.text("emulatedHeaders", HEADER_NAME).list().byDefault("`[]`")
            .help("Headers of the SDK's connect command that are forwarded. The client chooses their values.");
    static final Option<Boolean> HOOK_BINARY = HOOKS.value("binaryEncoding", false, ValueType.FLAG)
            .help("Sends payloads in base64, as b64data. Otherwise a payload that is not JSON is refused.");
    static final Option<Boolean> HOOK_META = HOOKS.value("includeConnectionMeta", false, ValueType.FLAG)
            .help("Sends the meta of the connect or refresh hook, or the token's meta claim.");
    static final Option<String> HOOK_SECRET = HOOKS.text("secret", SIGNING_SECRET).byDefault("unsigned requests")
            .comment("The secret is not shown. Set this variable to it.")
            .details("Signs each request as a webhook's is signed, so that the backend can verify it.");
    static final Option<String> HOOK_STATIC_HEADERS = HOOKS.mapping("staticHeaders").list()
            .help("Headers with fixed values, by which the backend can authenticate the node.")
            .details("A client's header never replaces them.");
    static final Option<String> HOOK_HEADER_NAME = HOOK_STATIC_HEADERS.text("name", HEADER_NAME).required()
            .details("The header's name.");
    static final Option<String> HOOK_HEADER_VALUE = HOOK_STATIC_HEADERS.text("value", HEADER_VALUE).required()
            .comment("The value is not shown. Set this variable to it.").details("Its value, which is kept secret.");
    static final Option<String> HOOK_STATUSES = HOOKS.mapping("statuses").list()
            .help("HTTP statuses by which the backend refuses. Any other status than 200 is a temporary error.");
    static final Option<Long> HOOK_STATUS = HOOK_STATUSES.number("status", 400, 300, 599).required()
            .details("The response's status.");
    static final Option<Long> HOOK_STATUS_CODE = HOOK_STATUSES.number("code", 400, 100, 4_999).required()
            .details("The client's error code. A code from 3000 on disconnects it.");
    static final Option<String> HOOK_STATUS_MESSAGE =
            HOOK_STATUSES.value("message", "refused", matching("[ -~]{1,123}", "1 to 123 printable ASCII characters"))
            .details("The error's message, or the reason of the disconnect.");
    static final Option<Boolean> HOOK_STATUS_TEMPORARY = HOOK_STATUSES.value("temporary", false, ValueType.FLAG)
            .details("Whether the SDK tries again after the error.");

    static final Option<String> WEBHOOKS = NODE.mapping("webhooks").help("Where this node may send webhooks.");
    static final Option<String> WEBHOOK_ALLOW = WEBHOOKS.text("allow", URL_PREFIX).list().byDefault("`[]`")
            .help("Allowed destinations. A webhook's URL needs the scheme, host and port of one, and a path below it.");
    static final Option<Path> WEBHOOK_TRUST = WEBHOOKS.path("trust", PEM).byDefault("Java's trust store")
            .help("Trusted CAs for the destinations, read at start.");
    static final Option<Long> WEBHOOK_CONCURRENCY = WEBHOOKS.number("concurrency", 64, 1, 4_096)
            .help("Requests in flight, all webhooks together. Higher: more connections and memory.");

    static final Option<Path> DATA_DIRECTORY = NODE.path("dataDirectory", "a directory")
            .byDefault("none; required for a storage node")
            .help("Everything it stores. Belongs to this node of this cluster only.");
    static final Option<String> METRICS = NODE.text("metrics", LISTEN_ADDRESS)
            .help("Where /metrics, /health and /ready are served.")
            .details("The port speaks plain HTTP without authentication.")
            .unset("\"127.0.0.1:7301\"   Where /metrics, /health and /ready are served; unset: nowhere.");
    static final Option<Long> SNAPSHOT_ENTRIES = NODE.number("snapshotEntries", 50_000, 10, 100_000_000)
            .help("Entries after which a shard takes a snapshot. Higher: longer restarts. Lower: more disk work.");
    static final Option<Long> SNAPSHOT_BYTES = NODE.size("snapshotBytes", 256L << 20, 1 << 10, TIB)
            .comment("The same by bytes.")
            .details("Applied bytes after which a shard takes a snapshot. Higher and lower: as for entries.");
    static final Option<Long> LOG_SEGMENT_BYTES = NODE.size("logSegmentBytes", 64L << 20, 4 << 20, 1L << 30)
            .help("Size of the log's files. Higher: space is freed later. Lower: more files.");
    static final Option<Long> AUDIT_LOG_BYTES = NODE.size("auditLogBytes", 64L << 20, 256 << 10, 1L << 30)
            .help("How much of the audit log it keeps. Higher: older records, and a search that reads more.")
            .details("Each action takes about 650 bytes. Use the same value on all storage nodes.");
    static final Option<Duration> DISK_STALL =
            NODE.duration("diskStall", DiskRules.STANDARD.stallAfter(), ofMillis(100), ofSeconds(10))
            .help("After a write or fsync this slow, the node gives up its leaderships. Higher: longer stalls.")
            .details("Set it above the longest pause that the device is known to make, cloud volumes included.");
    static final Option<Duration> DISK_STALL_END =
            NODE.duration("diskStallEnd", DiskRules.STANDARD.stallEnd(), Duration.ZERO, ofDays(1))
            .alias("diskStallExit").help("After a write or fsync this slow, the process exits; 0s: never.")
            .details("Must be more than `diskStall`. The exit code is 5. Lower: exits on passing stalls.");
    static final Option<Long> DISK_FREE_MIN = NODE.size("diskFreeMin", DiskRules.STANDARD.freeBytesMin(), 1 << 20, TIB)
            .help("With less free space, the node transfers its leaderships or refuses publishes.")
            .help("At a quarter of it, it stops writing.")
            .details("`skein_disk_reserve_bytes` comes on top. The node resumes at 1.5 times this value.");
    static final Option<Long> SCRUB_RATE =
            NODE.size("scrubBytesPerSecond", ScrubConfig.standard().bytesPerSecond(), 0, TIB)
            .help("Read rate of the background check for corruption, minus what clients write; 0B: off.")
            .details("At least an eighth remains. Higher: corruption is found sooner, with more disk load.");
    static final Option<Duration> SCRUB_PAUSE =
            NODE.duration("scrubPause", ScrubConfig.standard().pause(), ofMillis(100), ofDays(30))
            .comment("Pause between two passes of that check.")
            .details("Pause between two checks for corruption. Higher: it is found later. Lower: more disk load.");
    static final Option<Long> CATCH_UP_RATE =
            NODE.size("catchUpBytesPerSecond", CatchUpRate.BYTES_PER_SECOND_DEFAULT, 64 << 10, TIB)
            .help("How fast new replicas copy history, all shards together. Higher: done sooner. Lower: less load.");
    static final Option<NodeConfig.Compression> COMPRESSION = NODE.word("compression", NodeConfig.Compression.NONE)
            .help("zstd or none: for connections to nodes of other regions, if both ends allow it.")
            .details("All namespaces share the compression history, so packet sizes can reveal content to a publisher"
                    + " who also observes the network.");
    static final Option<Long> EVENT_LOOP_THREADS =
            NODE.number("eventLoopThreads", Math.max(1, Runtime.getRuntime().availableProcessors() / 2), 1, 64)
            .byDefault("half the cores, which leaves the others to replication")
            .help("Threads for gRPC connections; the gateway has as many again. At most one for each core is useful.");
    static final Option<Long> SESSIONS_MAX = NODE.number("sessionsMax", Limits.SESSIONS_MAX, 1, Limits.SESSIONS_MAX)
            .help("Client sessions; more are redirected. Higher: more memory.")
            .details("Counts gRPC and the gateway. At 90 % the node accepts no moved sessions; at 95 % it sheds some.");
    static final Option<Long> REPLICAS_MAX = NODE.number("replicasMax", ReplicaBudget.forHeap(Runtime.getRuntime().maxMemory()), 1, 100_000)
            .byDefault("8 for each MiB of heap, and at most 4096")
            .help("Shard replicas that may be placed on this node. Higher: more memory, heartbeats and start-up time.");
    static final Option<Telemetry.LogFormat> LOG_FORMAT = NODE.word("logFormat", Telemetry.LogFormat.TEXT)
            .help("text, or json for one object a line, with the node, namespace, shard and trace id as fields.");
    static final Option<String> TRACING = NODE.mapping("tracing").byDefault("no spans")
            .help("Exports a span for each sampled publish, by OpenTelemetry.");
    static final Option<String> TRACING_ENDPOINT = TRACING.text("endpoint", ENDPOINT).required()
            .help("A receiver of OTLP over HTTP, such as http://127.0.0.1:4318/v1/traces.");
    static final Option<Long> TRACING_SAMPLE = TRACING.number("sampleOneIn", 0, 0, 1_000_000_000)
            .help("Samples publishes without a traceparent too; 0: none. Lower: more spans, and more CPU time.");
    static final Option<Long> FEATURE_LEVEL_MAX =
            NODE.number("featureLevelMax", FeatureLevel.SUPPORTED, FeatureLevel.SERVED, FeatureLevel.SUPPORTED)
            .help("Highest feature level that this node reports.")
            .help("Lower: rollback stays possible, new features stay off.");

    static final Option<String> SHEDDING = NODE.mapping("shedding")
            .help("How sessions move between nodes, for drains and load balancing.");
    static final Option<Long> TAKES_PER_SECOND =
            SHEDDING.number("takesPerSecond", ShedRules.DEFAULT.takesPerSecond(), 1, Limits.SESSIONS_MAX)
            .alias("acceptsPerSecond")
            .help("Moved sessions that this node accepts per second. Higher: faster drains. Lower: smoother load.");
    static final Option<Long> TOLERANCE =
            SHEDDING.number("tolerancePercent", ShedRules.DEFAULT.tolerancePercent(), 1, 100)
            .help("Sessions above its share that the node tolerates. Lower: better balance, more moves.")
            .details("The shares of a region's nodes are in proportion to `sessionsMax`.");
    static final Option<Duration> SETTLED =
            SHEDDING.duration("settled", ShedRules.DEFAULT.settled(), ofMillis(100), ofDays(1)).alias("sessionAgeMin")
            .help("Younger sessions are not moved for balance. Higher: fewer moves, slower balancing.");
    // spotless:on

    private Options() {}

    private static Option<Duration> election(String key, long millisMin) {
        return TIMING.duration(key, ofMillis(millisMin), ofMillis(millisMin), ofSeconds(60))
                .byDefault("the preset's");
    }

    private static Option<String> place(String key, ValueType<String> type) {
        return NODE.text(key, type).byDefault("as in `cluster.nodes`; required for a node that is not listed there");
    }

    private static ValueType<String> filled(String expected) {
        return ValueType.text(text -> !text.isBlank(), expected);
    }

    private static Option<String> secret(Option<?> parent, String key) {
        return parent.text(key, SECRET_TEXT).comment("The value is not shown. Set this variable to it.");
    }

    private static Option<Path> secretFile(Option<?> parent, String key) {
        return parent.path(key, "a file with one line").comment("File with one line; reloaded every second.");
    }

    private static Option<String> rules(Option<?> parent) {
        return parent.text("allow", ValueType.text(rule -> true, CapabilityRules.EXPECTED))
                .list();
    }
}
