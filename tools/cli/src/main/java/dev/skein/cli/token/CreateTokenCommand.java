package dev.skein.cli.token;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PemFile;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.TokenSigner;
import dev.skein.server.access.token.TokenInspection;
import dev.skein.server.config.AccessConfig;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.config.ClaimRules;
import dev.skein.server.config.IssuerConfig;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Signs a token. With a configuration, it prints only a token that the configuration accepts. */
@Command(
        name = "create",
        description = "Prints a signed connection token, or with --channel a subscription token.",
        sortOptions = false,
        footer = {
            "",
            "Examples:",
            "  skein token create --config node.yaml --user ann --allow 'subscribe=chat:*'",
            "  skein token create --secret-file secret --user ann --channel chat:club",
            "  skein token create --key private.pem --kid k1 --audience skein --user ann"
        })
final class CreateTokenCommand implements Callable<Integer> {

    private static final Duration TTL_DEFAULT = Duration.ofHours(1);

    @Mixin
    IssuerOptions issuers = new IssuerOptions();

    @Option(names = "--key", paramLabel = "FILE", description = "Sign with this PEM private key: RSA, EC or Ed25519.")
    @Nullable
    Path key;

    @Option(
            names = {"-u", "--user", "--subject"},
            paramLabel = "ID",
            description = "The user (sub). Default: anonymous.")
    @Nullable
    String user;

    @Option(
            names = "--ttl",
            paramLabel = "DURATION",
            description = "Time until it expires, or unlimited. Default: 1h, or lifetimeMax if that is shorter.")
    @Nullable
    String ttl;

    @Option(
            names = "--allow",
            paramLabel = "PERMISSION,...=PATTERN",
            description = "A capability (caps); may be repeated. Without any, the issuer's defaults apply.")
    List<String> allow = List.of();

    @Option(names = "--channel", paramLabel = "CHANNEL", description = "Create a subscription token for this channel.")
    @Nullable
    String channel;

    @Option(names = "--audience", paramLabel = "NAME", description = "The aud claim. Default: the configured audience.")
    @Nullable
    String audience;

    @Option(
            names = "--issuer",
            paramLabel = "NAME",
            description = "The iss claim; also selects among configured issuers. Default: the configured one.")
    @Nullable
    String issuer;

    @Option(
            names = "--claims",
            paramLabel = "JSON",
            description = "More claims, such as {\"info\": {\"name\": \"Ann\"}}.")
    @Nullable
    String more;

    @Option(names = "--kid", paramLabel = "ID", description = "The key id; also selects a key of a JWKS file.")
    @Nullable
    String keyId;

    @Option(names = "--algorithm", paramLabel = "ALG", description = "Such as HS512 or PS256. Default: by the key.")
    @Nullable
    String algorithm;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() {
        Checks.check(channel == null || allow.isEmpty(), "--allow", "given with --channel", "one of the two");
        try {
            PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
            out.println(create());
            out.flush();
            return 0;
        } catch (AccessFileException | CredentialsException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    private String create() throws AccessFileException, CredentialsException {
        Optional<String> kid = Optional.ofNullable(keyId);
        Optional<TokenSigner> ofKey = key == null
                ? Optional.empty()
                : Optional.of(TokenSigner.of(PemFile.read("--key", key).privateKey(), kid));
        Optional<AccessConfig> access = issuers.access();
        if (ofKey.isPresent() && !issuers.isFromConfig()) {
            return sign(ofKey.get(), ClaimRules.CENTRIFUGO);
        }
        String problem = Checks.text(
                "signing key",
                "none",
                "--key, --secret-file, " + IssuerOptions.SECRET_VARIABLE + ", or --config with a matching secret");
        for (IssuerConfig candidate : access.map(AccessConfig::issuers).orElse(List.of())) {
            boolean selected = issuer == null
                    || candidate.claims().issuer().map(issuer::equals).orElse(true);
            Optional<TokenSigner> signer = ofKey.isPresent() ? ofKey : TokenSigner.of(candidate, kid);
            if (selected && signer.isPresent()) {
                String token = sign(signer.get(), candidate.claims());
                Optional<TokenInspection.Refused> refused = TokenInspection.verify(
                                token, access.orElseThrow(), TimeSource.system())
                        .refused();
                if (refused.isEmpty() || !issuers.isFromConfig()) {
                    return token;
                }
                problem = "the configuration would refuse this token: "
                        + refused.get().message();
            }
        }
        throw new IllegalArgumentException(problem);
    }

    private String sign(TokenSigner signer, ClaimRules rules) {
        ObjectNode claims = new ObjectMapper().createObjectNode();
        Optional.ofNullable(user).ifPresent(value -> claims.put(rules.userClaim(), value));
        Optional.ofNullable(issuer).or(rules::issuer).ifPresent(value -> claims.put("iss", value));
        Optional.ofNullable(audience).or(rules::audience).ifPresent(value -> claims.put("aud", value));
        long now = Instant.now().getEpochSecond();
        claims.put("iat", now).put("jti", UUID.randomUUID().toString());
        Duration lifetime = lifetime(rules);
        if (!lifetime.isZero()) {
            claims.put("exp", now + lifetime.plusMillis(999).toSeconds());
        }
        Optional.ofNullable(channel).ifPresent(value -> claims.put("channel", value));
        for (String rule : allow) {
            Capability capability = CapabilityRules.parse("--allow", rule);
            ArrayNode permissions = claims.withArrayProperty("caps")
                    .addObject()
                    .put("channels", capability.getChannels())
                    .putArray("permissions");
            capability.getPermissionsList().forEach(permission -> permissions.add(CapabilityRules.word(permission)));
        }
        if (more != null) {
            claims.setAll(object(more));
        }
        return signer.sign(claims.toString(), Optional.ofNullable(algorithm));
    }

    /** Zero means no expiry. It must be written as a word, so that a computed 0 is not taken for it. */
    private Duration lifetime(ClaimRules rules) {
        if (ttl == null) {
            return rules.lifetimeMax()
                    .filter(max -> max.compareTo(TTL_DEFAULT) < 0)
                    .orElse(TTL_DEFAULT);
        }
        if (ttl.strip().equalsIgnoreCase("unlimited")) {
            return Duration.ZERO;
        }
        Duration lifetime = Durations.parse("--ttl", ttl);
        Checks.check(!lifetime.isZero(), "--ttl", ttl, "more than 0, or unlimited");
        return lifetime;
    }

    private static ObjectNode object(String json) {
        String problem = Checks.text("--claims", Printable.excerpt(json), "a JSON object");
        try {
            JsonNode parsed = new ObjectMapper().readTree(json);
            if (parsed instanceof ObjectNode object) {
                return object;
            }
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException(problem, malformed);
        }
        throw new IllegalArgumentException(problem);
    }
}
