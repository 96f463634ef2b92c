package dev.skein.cli.token;

import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.core.text.TextFiles;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.token.TokenInspection;
import dev.skein.server.config.AccessConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectMapper;

/** Decodes a token and reports what a node would do with it. */
@Command(
        name = "inspect",
        description = {
            "Decodes a token and says whether a node accepts it, and if not, why.",
            "Uses the node's verifier and fetches its JWKS URLs. Revocations are not checked."
        },
        footer = {"", "Exit codes: 0 accepted or only decoded, 1 refused, 2 wrong usage."})
final class InspectTokenCommand implements Callable<Integer> {

    @Mixin
    IssuerOptions issuers = new IssuerOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "TOKEN",
            description = "The token. Default, or with -: read from standard input, which other users cannot see.")
    String argument = "-";

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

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
        TokenInspection inspection = inspect();
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        if (json) {
            out.println(new ObjectMapper()
                    .writer()
                    .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .writeValueAsString(fields(inspection)));
        } else {
            lines(inspection).forEach(line -> out.println(Printable.escape(line)));
        }
        out.flush();
        return inspection.refused().isPresent() ? 1 : 0;
    }

    private TokenInspection inspect() {
        Optional<AccessConfig> access = issuers.access();
        try {
            String text = argument.equals("-") ? standardInput() : argument;
            String token = text.strip().replaceFirst("(?i)^(authorization:\\s*)?bearer\\s+", "");
            return access.isPresent()
                    ? TokenInspection.verify(token, access.get(), TimeSource.system())
                    : TokenInspection.decode(token);
        } catch (AccessFileException | IOException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    /** The limit leaves room for the longest token in UTF-16. */
    private static String standardInput() throws IOException {
        String name = "standard input";
        return TextFiles.decode(TextFiles.readBytes(System.in, name, 4 * TokenInspection.TOKEN_CHARS_MAX), name);
    }

    private static String result(TokenInspection inspection) {
        return inspection.refused().isPresent()
                ? "refused"
                : inspection.accepted().isPresent() ? "accepted" : "unverified";
    }

    private static Map<String, Object> fields(TokenInspection inspection) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("result", result(inspection));
        inspection.refused().ifPresent(refused -> {
            fields.put("cause", refused.cause().label());
            fields.put("message", refused.message());
        });
        inspection.accepted().ifPresent(accepted -> {
            fields.put("issuer", accepted.issuer());
            fields.put("user", accepted.user());
            accepted.channel().ifPresent(channel -> fields.put("channel", channel));
            fields.put("allow", accepted.allow());
            expiry(accepted).ifPresent(time -> fields.put("expires", time));
            fields.put("clientPort", accepted.clientPort());
        });
        fields.put("header", inspection.header());
        fields.put("claims", inspection.claims());
        fields.put("keys", inspection.keys());
        return fields;
    }

    private static List<String> lines(TokenInspection inspection) {
        List<String> lines = new ArrayList<>();
        inspection
                .refused()
                .ifPresent(refused -> lines.add("refused (" + refused.cause().label() + "): " + refused.message()));
        inspection.accepted().ifPresent(accepted -> lines.addAll(lines(accepted)));
        if (lines.isEmpty()) {
            lines.add("unverified: pass --config or --secret-file to check the signature and the claims");
        }
        ObjectMapper mapper = new ObjectMapper();
        lines.add("header:  " + mapper.writeValueAsString(inspection.header()));
        lines.add("claims:  " + mapper.writeValueAsString(inspection.claims()));
        inspection.keys().forEach(line -> lines.add("keys:    " + line));
        return lines;
    }

    private static List<String> lines(TokenInspection.Accepted accepted) {
        String allow = accepted.allow().isEmpty()
                ? "only server-side subscriptions and channels with a subscription token"
                : String.join(" ", accepted.allow());
        return List.of(
                "accepted by " + accepted.issuer() + (accepted.clientPort() ? "" : ", at the gateway only"),
                "user:    " + (accepted.user().isEmpty() ? "(anonymous)" : accepted.user()),
                "allows:  "
                        + accepted.channel()
                                .map(channel -> "subscribing to " + channel)
                                .orElse(allow),
                "expires: " + expiry(accepted).orElse("never"));
    }

    private static Optional<String> expiry(TokenInspection.Accepted accepted) {
        return accepted.expiresMs() == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(accepted.expiresMs()).toString());
    }
}
