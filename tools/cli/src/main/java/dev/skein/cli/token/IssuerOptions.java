package dev.skein.cli.token;

import dev.skein.core.Checks;
import dev.skein.server.config.AccessConfig;
import dev.skein.server.config.ClaimRules;
import dev.skein.server.config.ConfigException;
import dev.skein.server.config.IssuerConfig;
import dev.skein.server.config.KeySource;
import dev.skein.server.config.Secret;
import dev.skein.server.config.SkeinConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The source of keys and rules. No option takes the secret itself, because others can see a command line. */
final class IssuerOptions {

    static final String SECRET_VARIABLE = "SKEIN_TOKEN_SECRET";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "A node's configuration. Its node.access gives the keys and the rules.")
    @Nullable
    Path config;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description =
                    "A file with a shared secret, used with the rules of profile: centrifugo. Default: the value of "
                            + SECRET_VARIABLE + ".")
    @Nullable
    Path secretFile;

    boolean isFromConfig() {
        return config != null;
    }

    /** Empty if neither option is given and the variable is not set. */
    Optional<AccessConfig> access() {
        if (config != null) {
            Checks.check(secretFile == null, "--secret-file", "given with --config", "one of the two");
            return Optional.of(read(config));
        }
        if (secretFile != null) {
            return Optional.of(ofSecret("--secret-file", new Secret.InFile(secretFile)));
        }
        return Optional.ofNullable(System.getenv(SECRET_VARIABLE))
                .filter(secret -> !secret.isBlank())
                .map(secret -> ofSecret(SECRET_VARIABLE, new Secret.Inline(secret)));
    }

    private static AccessConfig read(Path file) {
        try {
            return SkeinConfig.read(file)
                    .node()
                    .access()
                    .filter(access -> !access.issuers().isEmpty())
                    .orElseThrow(() -> new IllegalArgumentException(Checks.text(
                            "--config", file, "a configuration with node.access.tokens or node.access.issuers")));
        } catch (ConfigException invalid) {
            throw new IllegalArgumentException("--config: " + String.join("; ", invalid.problems()), invalid);
        }
    }

    private static AccessConfig ofSecret(String name, Secret secret) {
        IssuerConfig issuer = IssuerConfig.of(name, new KeySource.SharedSecret(secret), ClaimRules.CENTRIFUGO);
        return new AccessConfig(
                Optional.empty(), List.of(issuer), List.of(), Optional.empty(), AccessConfig.ConnectionQuota.NONE);
    }
}
