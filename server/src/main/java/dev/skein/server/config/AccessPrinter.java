package dev.skein.server.config;

import static dev.skein.server.config.ConfigPrinter.file;
import static dev.skein.server.config.ConfigPrinter.quote;

import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import dev.skein.proto.admin.v1.Capability;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Writes {@code node.access} for {@link ConfigPrinter}. An inline secret is replaced by a variable. */
final class AccessPrinter {

    private static final String ACCESS = "    ";
    private static final String NESTED = "      ";
    private static final String ITEM = "        ";

    private final ConfigPrinter out;

    AccessPrinter(ConfigPrinter out) {
        this.out = out;
    }

    void print(Optional<AccessConfig> configured) {
        if (configured.isEmpty()) {
            out.comment("  ", "access: {}   Authentication by API keys and tokens. Unset: anyone may do anything.");
            return;
        }
        AccessConfig access = configured.get();
        out.comment("  ", "Authentication. Whatever no credential allows is denied.");
        out.line("  ", "access:");
        access.rootKey()
                .ifPresent(path -> out.option(
                        ACCESS,
                        "rootKey",
                        file(path),
                        "File with root.SECRET, a key with every permission on this node."));
        quota(access.connection());
        issuers(access.issuers());
        apiKeys(access.apiKeys());
        access.guests().ifPresent(allow -> {
            out.line(ACCESS, "guests:");
            out.option(NESTED, "allow", rules(allow), "Capabilities of gateway clients without a token.");
        });
    }

    private void quota(AccessConfig.ConnectionQuota quota) {
        out.option(ACCESS, "connectionMessagesPerSecond", quota.messagesPerSecond(), "Per connection; 0: no limit.");
        out.option(
                ACCESS,
                "connectionBytesPerSecond",
                Sizes.format(quota.bytesPerSecond()),
                "Per connection; 0B: no limit.");
        out.option(ACCESS, "connectionStreams", quota.streams(), "Concurrent sessions per connection; 0: no limit.");
    }

    private void issuers(List<IssuerConfig> issuers) {
        boolean listing = false;
        for (IssuerConfig issuer : issuers) {
            if (issuer.name().endsWith(".tokens")) {
                out.line(ACCESS, "tokens:");
                issuer(NESTED, issuer);
                continue;
            }
            if (!listing) {
                out.line(ACCESS, "issuers:");
                listing = true;
            }
            out.line(NESTED, "-");
            issuer(ITEM, issuer);
        }
    }

    private void issuer(String indent, IssuerConfig issuer) {
        keys(indent, issuer);
        ClaimRules claims = issuer.claims();
        out.option(indent, "profile", word(claims.profile()), "strict, or centrifugo: accept what Centrifugo accepts.");
        claims.audience()
                .ifPresent(value -> out.option(indent, "audience", quote(value), "A value that aud must contain."));
        claims.issuer().ifPresent(value -> out.option(indent, "issuer", quote(value), "The required value of iss."));
        out.option(indent, "requiredClaims", new TreeSet<>(claims.required()), "Claims that every token must have.");
        claims.lifetimeMax()
                .ifPresent(value -> out.option(
                        indent,
                        "lifetimeMax",
                        Durations.format(value),
                        "From iat to exp. Higher: fewer refreshes. Lower: stolen tokens expire sooner."));
        out.option(indent, "userClaim", quote(claims.userClaim()), "The claim that names the user.");
        out.option(indent, "allow", rules(issuer.allow()), "Capabilities of tokens without a caps claim.");
        out.option(indent, "accepts", word(issuer.accepts()), "Token types: all, connection or subscription.");
        out.option(indent, "clientPort", issuer.clientPort(), "false: only the gateway accepts these tokens.");
    }

    private void keys(String indent, IssuerConfig issuer) {
        if (issuer.keys() instanceof KeySource.JwksFile source) {
            out.option(indent, "jwks", file(source.file()), "JWK set that verifies tokens; reloaded every second.");
        } else if (issuer.keys() instanceof KeySource.PublicKeyFile source) {
            out.option(
                    indent, "publicKey", file(source.file()), "PEM key that verifies tokens; reloaded every second.");
        } else if (issuer.keys() instanceof KeySource.SharedSecret source) {
            secret(indent, "secret", source.secret(), issuer.name().replace("node.access.", ""));
        } else if (issuer.keys() instanceof KeySource.JwksUrl source) {
            out.option(indent, "jwksUrl", quote(source.url().toString()), "JWK set that verifies tokens.");
            source.trust().ifPresent(path -> out.option(indent, "jwksTrust", file(path), "Trusted CAs for that URL."));
            out.option(
                    indent,
                    "jwksRefresh",
                    Durations.format(source.refresh()),
                    "Time between fetches. Higher: a withdrawn key is accepted for longer. Lower: more requests.");
        }
    }

    private void apiKeys(List<ApiKeyConfig> keys) {
        if (!keys.isEmpty()) {
            out.line(ACCESS, "apiKeys:");
        }
        for (ApiKeyConfig key : keys) {
            out.line(NESTED, "- name: " + quote(key.name()));
            secret(ITEM, "key", key.key(), key.name());
            out.option(ITEM, "allow", rules(key.allow()), "Its capabilities.");
            out.option(ITEM, "clientPort", key.clientPort(), "false: only the server API and the gateway accept it.");
        }
    }

    private void secret(String indent, String key, Secret secret, String owner) {
        if (secret instanceof Secret.InFile inFile) {
            out.option(indent, key + "File", file(inFile.file()), "File with one line; reloaded every second.");
        } else {
            String variable =
                    ("SKEIN_" + owner + "_" + key).replaceAll("[\\W_]+", "_").toUpperCase(Locale.ROOT);
            out.option(indent, key, "\"${" + variable + "}\"", "The value is not shown. Set this variable to it.");
        }
    }

    private static String rules(List<Capability> capabilities) {
        return capabilities.stream()
                .map(capability -> quote(CapabilityRules.format(capability)))
                .collect(Collectors.joining(", ", "[", "]"));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
