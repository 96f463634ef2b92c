package dev.skein.cli.options;

import dev.skein.client.Credential;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options about who is calling. A command line can be seen by others on the machine; the environment can't. */
final class CredentialOptions {

    @Option(
            names = "--api-key",
            paramLabel = "ID.SECRET",
            defaultValue = "${env:SKEIN_API_KEY:-}",
            description = "API key. Default: SKEIN_API_KEY, which other users cannot see.")
    private String apiKey = "";

    @Option(
            names = "--token",
            paramLabel = "JWT",
            defaultValue = "${env:SKEIN_TOKEN:-}",
            description = "Signed token, instead of an API key. Default: SKEIN_TOKEN, which other users cannot see.")
    private String token = "";

    Optional<Credential> credential() {
        if (!token.isBlank()) {
            return Optional.of(Credential.token(token.strip()));
        }
        return apiKey.isBlank() ? Optional.empty() : Optional.of(Credential.apiKey(apiKey.strip()));
    }
}
