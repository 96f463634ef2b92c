package dev.skein.client.internal.grpc;

import dev.skein.client.ClientTls;
import dev.skein.client.internal.core.Failures;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/** Turns a transport failure at one endpoint into one sentence with the likely cause and the next step. */
final class ConnectionDiagnosis {

    /** How Netty's HTTP/2 decoder shows a response that begins with "HTTP/". */
    private static final String HTTP_1_RESPONSE = "485454502f";

    /** The same for a TLS alert record. */
    private static final String TLS_ALERT = "bytes: 1503";

    private static final Pattern CERTIFICATE_ALERT = Pattern.compile("fatal alert: .*(certificate|unknown_ca)");
    private static final Pattern WRONG_NAME = Pattern.compile("No (subject alternative|name matching)");

    private static final String ENABLE_TLS = "enable TLS with SkeinClientBuilder.tls or --tls-trust";
    private static final String CLIENT_PORT = "use the node's client port";
    private static final String CHECK_NETWORK = "check that the host is up and that no firewall blocks the port";
    private static final String GIVE_CERTIFICATE = "give one with ClientTls.withCertificate or --tls-certificate";

    private final String endpoint;
    private final Optional<ClientTls> tls;
    private final Optional<InetSocketAddress> proxy;

    ConnectionDiagnosis(String endpoint, Optional<ClientTls> tls, Optional<InetSocketAddress> proxy) {
        this.endpoint = endpoint;
        this.tls = tls;
        this.proxy = proxy;
    }

    /**
     * The status with a new description, which starts with the endpoint. A call that failed because the client closed
     * the connection itself becomes {@code CANCELLED}.
     *
     * @param connected whether the call had reached an established connection
     */
    Status explain(Status status, boolean connected) {
        Evidence evidence = new Evidence(status, Failures.causes(status.getCause()));
        if (evidence.says("shutdownNow invoked")
                || evidence.says("shutdown invoked")
                || evidence.says(SessionChannel.CLOSED)) {
            return Status.CANCELLED.withDescription(endpoint + ": the connection was closed before the node responded");
        }
        String text = connected ? afterConnecting(evidence) : whileConnecting(evidence);
        return status.withDescription(endpoint + ": " + text);
    }

    private static String afterConnecting(Evidence evidence) {
        return switch (evidence.status().getCode()) {
            case DEADLINE_EXCEEDED -> "the node did not respond in time; " + Failures.QUORUM_HINT;
            case UNIMPLEMENTED -> "the server does not offer this call; " + CLIENT_PORT + ", or upgrade the node";
            case UNAVAILABLE -> "the connection was lost; check that the node is running and reachable";
            default -> "the call failed (" + evidence.detail() + "); see the node's log";
        };
    }

    private String whileConnecting(Evidence evidence) {
        if (evidence.has(UnknownHostException.class)) {
            return "the host name cannot be resolved; check its spelling and the DNS settings";
        }
        if (proxy.isPresent() && evidence.has(ConnectException.class)) {
            return "cannot connect through the proxy " + proxy.get() + " (" + evidence.detail()
                    + "); check the proxy and the node";
        }
        if (evidence.has(ConnectTimeoutException.class)
                || evidence.has(SslHandshakeTimeoutException.class)
                || evidence.status().getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "the connection attempt timed out; " + CHECK_NETWORK;
        }
        if (evidence.has(NoRouteToHostException.class) || evidence.says("Network is unreachable")) {
            return "there is no route to the host; " + CHECK_NETWORK;
        }
        if (evidence.has(ConnectException.class)) {
            return "connection refused, nothing is listening there; check the address and that the node is running";
        }
        return tls.map(settings -> tlsHandshake(evidence, settings)).orElseGet(() -> plaintextHandshake(evidence));
    }

    private static String plaintextHandshake(Evidence evidence) {
        if (evidence.says(HTTP_1_RESPONSE)) {
            return "the server speaks HTTP/1 like an edge or metrics port; " + CLIENT_PORT;
        }
        if (evidence.says("First received frame was not SETTINGS") && !evidence.says(TLS_ALERT)) {
            return "the server does not speak gRPC; " + CLIENT_PORT;
        }
        return "the server closed the plaintext connection, so it probably requires TLS; " + ENABLE_TLS;
    }

    private static String tlsHandshake(Evidence evidence, ClientTls settings) {
        if (evidence.has(NotSslRecordException.class)) {
            return "the server does not use TLS on this port; connect without TLS, or configure node.tls on the node";
        }
        if (evidence.has(CertificateException.class)) {
            return serverCertificate(evidence, settings);
        }
        if (evidence.says("protocol_version") || evidence.says("ALPN") || evidence.says("no_application_protocol")) {
            return "the server does not offer HTTP/2 over TLS 1.3; " + CLIENT_PORT + ", or check the proxy before it";
        }
        boolean rejected = CERTIFICATE_ALERT.matcher(evidence.allText()).find();
        if (!rejected && evidence.has(SSLException.class) && !evidence.says("closed")) {
            return "the TLS handshake failed (" + evidence.detail() + "); compare the TLS settings of both sides";
        }
        // Under TLS 1.3 the server's alert can get lost when it closes the connection.
        String certainty =
                rejected ? "the server " : "the server closed the connection during the handshake and probably ";
        return certainty
                + settings.certificate()
                        .map(file -> "rejected the client certificate " + file
                                + "; check that it is valid now and issued by the cluster's CA for a client")
                        .orElse("requires a client certificate; " + GIVE_CERTIFICATE);
    }

    private static String serverCertificate(Evidence evidence, ClientTls settings) {
        if (evidence.has(CertificateExpiredException.class)) {
            return "the server's certificate has expired (" + evidence.detail()
                    + "); renew it, or correct this machine's clock";
        }
        if (evidence.has(CertificateNotYetValidException.class)) {
            return "the server's certificate is not valid yet (" + evidence.detail() + "); check both machines' clocks";
        }
        if (WRONG_NAME.matcher(evidence.allText()).find()) {
            return "the server's certificate does not name this host; connect by a name that it lists, or reissue it";
        }
        if (evidence.has(CertPathBuilderException.class) || evidence.has(CertPathValidatorException.class)) {
            String trusted = settings.trust().map(file -> "in " + file).orElse("that Java trusts");
            return "the server's certificate is not signed by a CA " + trusted
                    + "; trust the cluster's CA with ClientTls.trusting or --tls-trust";
        }
        return "the server's certificate was rejected (" + evidence.detail() + "); check it, or reissue it";
    }

    /** A failed call's status and the exceptions behind it, outermost first. */
    private record Evidence(Status status, List<Throwable> causes) {

        private static final int DETAIL_CHARACTERS_MAX = 200;

        boolean has(Class<? extends Throwable> type) {
            return causes.stream().anyMatch(type::isInstance);
        }

        boolean says(String text) {
            return allText().contains(text);
        }

        String allText() {
            return status.getDescription()
                    + causes.stream().map(cause -> "\n" + cause).collect(Collectors.joining());
        }

        /** The innermost message, as one line of limited length: it may quote the server. */
        String detail() {
            String text = Objects.requireNonNullElse(
                    status.getDescription(), status.getCode().name());
            for (Throwable cause : causes) {
                text = Objects.requireNonNullElse(cause.getMessage(), text);
            }
            String line = text.lines().findFirst().orElse("").replaceAll("\\p{Cc}", "?");
            return line.substring(0, Math.min(line.length(), DETAIL_CHARACTERS_MAX));
        }
    }
}
