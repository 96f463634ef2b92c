package dev.skein.cli.options;

import dev.skein.cli.output.Output;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.core.text.Durations;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Options of every command: which cluster, and how to print. */
public final class ClusterOptions {

    /** The system property with the endpoints of a running local cluster. */
    public static final String DEFAULT_ENDPOINTS_PROPERTY = "skein.endpoints";

    @Option(
            names = "--endpoints",
            paramLabel = "HOST:PORT,...",
            defaultValue = "${env:SKEIN_ENDPOINTS:-${sys:" + DEFAULT_ENDPOINTS_PROPERTY + ":-127.0.0.1:7201}}",
            description = "Client addresses of some nodes. Default: SKEIN_ENDPOINTS, or the running local cluster,"
                    + " or 127.0.0.1:7201.")
    private String endpoints = "";

    @Option(
            names = "--only-given-endpoints",
            defaultValue = "${env:SKEIN_ONLY_GIVEN_ENDPOINTS:-false}",
            description = "Connect to no other address, for load balancers and port forwarding. Default:"
                    + " SKEIN_ONLY_GIVEN_ENDPOINTS, or false.")
    private boolean onlyGivenEndpoints;

    @Option(names = "--region", paramLabel = "REGION", description = "The region of this client. Default: the nearest.")
    private @Nullable String region;

    @Option(names = "--http-connect-proxy", paramLabel = "HOST:PORT", description = "Connect through this proxy.")
    private @Nullable String proxy;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private CredentialOptions credentials = new CredentialOptions();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "Timeout of each request, with retries. Default: 10s.")
    private String timeout = "";

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Spec(Target.MIXEE)
    private CommandSpec spec;

    public SkeinClient connect() {
        return builder().build();
    }

    public SkeinClientBuilder builder() {
        SkeinClientBuilder builder = SkeinClient.builder()
                .endpoints(endpointList())
                .onlyGivenEndpoints(onlyGivenEndpoints)
                .agent("skein-cli")
                .requestTimeout(timeout())
                .publishTimeout(timeout());
        Optional.ofNullable(region).ifPresent(builder::region);
        Optional.ofNullable(proxy).map(ClusterOptions::address).ifPresent(builder::httpConnectProxy);
        tls.settings().ifPresent(builder::tls);
        credentials.credential().ifPresent(builder::credential);
        return builder;
    }

    List<String> endpointList() {
        return Arrays.stream(endpoints.split(","))
                .map(String::strip)
                .filter(endpoint -> !endpoint.isEmpty())
                .toList();
    }

    public Duration timeout() {
        return Durations.parse("--timeout", timeout);
    }

    public Output output() {
        return new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), json);
    }

    private static InetSocketAddress address(String hostAndPort) {
        int colon = hostAndPort.lastIndexOf(':');
        try {
            return new InetSocketAddress(
                    hostAndPort.substring(0, Math.max(0, colon)), Integer.parseInt(hostAndPort.substring(colon + 1)));
        } catch (IllegalArgumentException bad) {
            throw new IllegalArgumentException("--http-connect-proxy: " + hostAndPort + " (expected: host:port)", bad);
        }
    }
}
