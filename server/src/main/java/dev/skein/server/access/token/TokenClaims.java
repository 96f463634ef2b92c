package dev.skein.server.access.token;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.Quota;
import dev.skein.replication.control.AccessRules;
import dev.skein.server.access.jwt.JoseJson;
import dev.skein.server.access.jwt.ParsedToken;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.jwt.TokenTimes;
import dev.skein.server.access.jwt.VerificationKey;
import dev.skein.server.access.keys.Issuer;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.config.ClaimRules;
import dev.skein.server.config.IssuerConfig.Accepts;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the claims of a token whose signature is valid, by the rules of its issuer. */
final class TokenClaims {

    private final Map<String, Object> claims;
    private final Issuer issuer;
    private final ClaimRules rules;
    private final VerificationKey key;
    private final long nowMs;

    TokenClaims(ParsedToken token, Issuer issuer, VerificationKey key, long nowMs) {
        this.rules = issuer.config().claims();
        this.claims =
                rules.isCentrifugo() ? CentrifugoClaims.normalize(token.claims(), rules.userClaim()) : token.claims();
        this.issuer = issuer;
        this.key = key;
        this.nowMs = nowMs;
    }

    /**
     * Reads a connection token.
     *
     * @param anonymous the capabilities of a token that has neither a user nor {@code caps}
     */
    Grant connection(Capabilities anonymous) throws RefusedCredential {
        checkType(Accepts.CONNECTION);
        checkAudience();
        TokenTimes times = TokenTimes.read(claims, rules, nowMs);
        try {
            Grant.Token source = source(times, ConnectionClaims.of(claims));
            Capabilities capabilities = capabilities(source.subject(), anonymous);
            long endMs = rules.isCentrifugo() ? end(times) : times.expiresMs();
            times.checkValidAt(nowMs);
            if (endMs <= nowMs) {
                throw TokenTimes.expired("token expire_at", endMs, nowMs);
            }
            return new Grant(source, source.holder(), capabilities, Quota.getDefaultInstance(), endMs);
        } catch (IllegalArgumentException wrong) {
            throw new RefusedCredential(RefusalCause.CLAIMS, "token " + wrong.getMessage());
        }
    }

    /** Reads a subscription token. */
    ChannelGrant subscription() throws RefusedCredential {
        checkType(Accepts.SUBSCRIPTION);
        checkAudience();
        TokenTimes times = TokenTimes.read(claims, rules, nowMs);
        try {
            ChannelGrant grant = new ChannelGrant(
                    source(times, ConnectionClaims.NONE),
                    text("channel", true),
                    text("client", false),
                    end(times),
                    ChannelClaims.of(claims),
                    channelPermissions());
            times.checkValidAt(nowMs);
            return grant;
        } catch (IllegalArgumentException wrong) {
            throw new RefusedCredential(RefusalCause.CLAIMS, "token " + wrong.getMessage());
        }
    }

    /** The profile centrifugo ignores what it does not understand here, as it does with unknown claims. */
    private Set<Permission> channelPermissions() {
        Object allow = Objects.requireNonNullElse(decoded("allow"), List.of());
        Set<Permission> granted = new HashSet<>();
        for (Object word : allow instanceof List<?> words ? words : List.of(allow)) {
            Optional<Permission> known = CapabilityRules.permission(String.valueOf(word))
                    .filter(each -> each != Permission.PERMISSION_DELETE && !CapabilityRules.isClusterWide(each));
            Checks.check(
                    known.isPresent() || rules.isCentrifugo(),
                    "allow",
                    Printable.excerpt(String.valueOf(word)),
                    "a list of history, publish and presence");
            known.ifPresent(granted::add);
        }
        return Set.copyOf(granted);
    }

    /** Some providers can add only strings to a token, so a structured claim may come as its JSON text. */
    private @Nullable Object decoded(String name) {
        if (!(claims.get(name) instanceof String text)) {
            return claims.get(name);
        }
        try {
            Map<String, Object> parsed = JoseJson.object("{\"list\":" + text + "}");
            return parsed.size() == 1 && parsed.get("list") instanceof List<?> list ? list : text;
        } catch (ParseException notJson) {
            return text;
        }
    }

    /** A token for one channel's subscription says nothing about its holder's other rights. */
    private void checkType(Accepts used) throws RefusedCredential {
        boolean connecting = used == Accepts.CONNECTION;
        String type = connecting ? "connection" : "subscription";
        if (claims.containsKey("channel") == connecting) {
            throw new RefusedCredential(
                    RefusalCause.TOKEN_TYPE,
                    "token channel",
                    connecting ? "present" : "missing",
                    "a " + type + " token, which has " + (connecting ? "no" : "a") + " channel claim");
        }
        Accepts accepts = issuer.config().accepts();
        if (accepts != Accepts.ALL && accepts != used) {
            throw new RefusedCredential(
                    RefusalCause.TOKEN_TYPE,
                    "token",
                    "signed by " + issuer.config().name(),
                    "an issuer of " + type + " tokens");
        }
    }

    private void checkAudience() throws RefusedCredential {
        if (rules.audience().isEmpty()) {
            return;
        }
        String wanted = rules.audience().get();
        Object audience = claims.get("aud");
        if (!(audience instanceof List<?> several ? several.contains(wanted) : wanted.equals(audience))) {
            throw new RefusedCredential(
                    RefusalCause.AUDIENCE,
                    "token aud",
                    audience == null ? "missing" : Printable.excerpt(audience.toString()),
                    wanted);
        }
    }

    private Grant.Token source(TokenTimes times, ConnectionClaims connection) {
        // Applications often keep a numeric user id in a claim of their own.
        String user = !rules.userClaim().equals("sub") && claims.get(rules.userClaim()) instanceof Long number
                ? number.toString()
                : text(rules.userClaim(), rules.required().contains("sub"));
        return new Grant.Token(issuer, key, text("jti", false), user, times, connection);
    }

    /** When the connection or subscription ends: {@code expire_at} overrides {@code exp}, and 0 or less means never. */
    private long end(TokenTimes times) {
        Object at = claims.get("expire_at");
        if (at == null) {
            return times.expiresMs();
        }
        if (rules.isCentrifugo() && at instanceof Long seconds && seconds >= TokenTimes.SECONDS_MAX) {
            return Long.MAX_VALUE;
        }
        Checks.check(
                at instanceof Long seconds && Math.abs(seconds) < TokenTimes.SECONDS_MAX,
                "expire_at",
                "malformed",
                "a whole number of seconds since 1970");
        return (Long) at <= 0 ? Long.MAX_VALUE : (Long) at * 1_000;
    }

    private String text(String name, boolean required) {
        Object value = claims.get(name);
        if (value == null && !required) {
            return "";
        }
        // Centrifugo has no limit but that on channel names. A longer sub or jti cannot be revoked.
        int bytesMax = rules.isCentrifugo() ? 1_024 : AccessRules.TEXT_BYTES_MAX;
        boolean valid = value instanceof String text
                && !text.isEmpty()
                && text.getBytes(StandardCharsets.UTF_8).length <= bytesMax;
        String found = value == null ? "missing" : value instanceof String ? "empty or too long" : "not a string";
        Checks.check(valid, name, found, "a string of 1 to " + bytesMax + " bytes");
        return String.valueOf(value);
    }

    /** Checked by the same rules as those of a key. */
    private Capabilities capabilities(String user, Capabilities anonymous) {
        Object caps = decoded("caps");
        List<Capability> defaults = issuer.config().allow();
        if (caps == null && (rules.isCentrifugo() || !defaults.isEmpty())) {
            return user.isEmpty() ? anonymous : Capabilities.of(defaults);
        }
        Checks.check(
                caps instanceof List<?> list && !list.isEmpty() && list.size() <= Limits.CAPABILITIES_MAX,
                "caps",
                caps == null ? "missing" : "malformed",
                "a list of 1 to " + Limits.CAPABILITIES_MAX + " of {\"channels\": ..., \"permissions\": [...]}"
                        + (caps == null ? ", or defaults in " + issuer.config().name() + ".allow" : ""));
        ApiKey.Builder key = ApiKey.newBuilder();
        for (Object each : (List<?>) Objects.requireNonNull(caps)) {
            key.addCapabilities(capability(each));
        }
        String problem = CapabilityRules.problem(key.build());
        if (problem != null) {
            throw new IllegalArgumentException("caps, " + problem);
        }
        return Capabilities.of(key.getCapabilitiesList());
    }

    private static Capability capability(Object claim) {
        if (claim instanceof Map<?, ?> map
                && map.size() == 2
                && map.get("channels") instanceof String channels
                && map.get("permissions") instanceof List<?> permissions
                && permissions.size() < Permission.values().length) {
            Capability.Builder capability = Capability.newBuilder().setChannels(channels);
            permissions.forEach(each -> capability.addPermissions(permission(each)));
            return capability.build();
        }
        throw new IllegalArgumentException(
                "caps: malformed (expected: {\"channels\": ..., \"permissions\": [...]} and nothing else in each)");
    }

    private static Permission permission(@Nullable Object name) {
        return CapabilityRules.permission(name instanceof String word ? word : "")
                .orElseThrow(() -> new IllegalArgumentException(
                        "permissions: unknown (expected: some of " + CapabilityRules.WORDS + ")"));
    }
}
