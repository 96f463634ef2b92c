package dev.skein.systemtests.tls;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.edge.v1.ServerApiGrpc;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import dev.skein.systemtests.access.Issuer;
import dev.skein.systemtests.tls.Caller.Outcome;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every RPC of the client port of a node that controls access, called with every key and token that must not be believed. */
@Timeout(180)
class WrongCredentialIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final int HOUR = 3_000;

    @TempDir
    private Path directory;

    private final Issuer issuer = new Issuer("a secret of 32 bytes, shared....");
    private String address = "";
    private SkeinServer node;

    @BeforeEach
    void start() throws IOException {
        Path root = Files.writeString(directory.resolve("root"), ROOT);
        Path jwks = Files.writeString(directory.resolve("jwks"), issuer.jwks());
        TlsNodes nodes = new TlsNodes(directory, new TestAuthority(), "us");
        address = nodes.client("us");
        node = SkeinServer.start(SkeinConfig.parse(
                nodes.text("us") + "  access: {rootKey: \"" + root + "\", tokens: {jwks: \"" + jwks + "\", audience: "
                        + Issuer.AUDIENCE + "}}\n  edge: {listen: \"127.0.0.1:0\"}\n",
                "test.yaml"));
        // Without namespaces the port opens before the first control state, and answers STARTING until then.
        Caller unknown = new Caller(address, Credential.none(), "apikey nobody.secret");
        eventually(() -> assertEquals(Outcome.UNAUTHENTICATED, unknown.call(AdminGrpc.getListNamespacesMethod())));
    }

    @AfterEach
    void stop() {
        node.closeAtOnce();
    }

    @Test
    void nobodyCallsAnythingButHealthWithoutAGoodCredential() throws Exception {
        Map<String, String> wrong = new TreeMap<>(Map.of(
                "none", "",
                "another scheme", "Basic " + ROOT,
                "a root key with another secret", "apikey root.0123456789abcdef0123456789abcdee",
                "an unknown key", "apikey nobody.0123456789abcdef0123456789abcdef",
                "a key without its secret", "apikey root.",
                "an expired token", "Bearer " + issuer.token("ann", -30),
                "another issuer's token", "Bearer " + new Issuer("another secret of 32 bytes......").token("ann", HOUR),
                "a token cut short", "Bearer " + issuer.token("ann", HOUR).replaceAll(".$", ""),
                "a key as a token", "Bearer " + ROOT));
        Map<String, Outcome> let = new TreeMap<>();
        List<MethodDescriptor<?, ?>> methods = EveryRpc.list().stream()
                .filter(method -> isServed(method) && !HealthGrpc.SERVICE_NAME.equals(method.getServiceName()))
                .toList();
        wrong.forEach((name, authorization) -> call(methods, authorization).forEach((method, outcome) -> {
            if (outcome != Outcome.UNAUTHENTICATED) {
                let.put(name + " calling " + method.getFullMethodName(), outcome);
            }
        }));

        assertEquals(Map.of(), let);
    }

    /** So that the refusals are known to be for the credential. */
    @Test
    void theRootKeyReachesEveryServiceOfThePort() throws Exception {
        Set<String> served = new HashSet<>();
        call(EveryRpc.list(), "apikey " + ROOT).forEach((method, outcome) -> {
            if (outcome == Outcome.SERVED) {
                served.add(method.getServiceName());
            }
        });
        Set<String> wanted = new HashSet<>(WrongIdentityIT.CLIENT_SERVICES);
        wanted.add(ServerApiGrpc.SERVICE_NAME);
        assertEquals(wanted, served);
    }

    private static boolean isServed(MethodDescriptor<?, ?> method) {
        return WrongIdentityIT.CLIENT_SERVICES.contains(method.getServiceName())
                || ServerApiGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    private Map<MethodDescriptor<?, ?>, Outcome> call(List<MethodDescriptor<?, ?>> methods, String authorization) {
        return new Caller(address, Credential.none(), authorization).callAll(methods, Map.of());
    }
}
