package dev.skein.server.runtime.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.Permission;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RpcPoliciesTest {
    private static final Pattern DECLARATION = Pattern.compile("(?m)^\\s*(package|service|rpc) ([\\w.]+)");

    @Test
    void everyAdminAndPeerRpcHasARow() throws IOException {
        Set<String> declared = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("../proto/src/main/proto"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                declared.addAll(rpcs(Files.readString(file)));
            }
        }
        // These check each channel themselves, and the access matrix lists them.
        declared.removeIf(rpc -> rpc.startsWith("skein.client.") || rpc.startsWith("skein.edge."));

        assertEquals(declared, new TreeSet<>(RpcPolicies.ROWS.keySet()));
    }

    @Test
    void anUnknownAdminRpcNeedsAdminAndIsAudited() {
        RpcPolicy policy =
                RpcPolicies.ofAdmin(method("skein.admin.v1.Admin/Later")).orElseThrow();

        assertEquals(List.of(Permission.PERMISSION_ADMIN), policy.anyOf());
        assertEquals("skein.admin.v1.Admin/Later", policy.action());
    }

    @Test
    void thePeerPortRefusesAnUnknownRpc() {
        for (RpcPolicy.Role role : RpcPolicy.Role.values()) {
            assertFalse(RpcPolicies.mayCall(role, method("skein.admin.v1.Admin/Later")));
            assertFalse(RpcPolicies.mayCall(role, method("skein.node.v1.NodeService/Later")));
        }
    }

    private static List<String> rpcs(String proto) {
        Map<String, String> latest = new HashMap<>();
        List<String> names = new ArrayList<>();
        DECLARATION.matcher(proto).results().forEach(match -> {
            latest.put(match.group(1), match.group(2));
            if (match.group(1).equals("rpc")) {
                names.add(latest.get("package") + "." + latest.get("service") + "/" + match.group(2));
            }
        });
        return names;
    }

    private static MethodDescriptor<?, ?> method(String name) {
        return AdminGrpc.getStatusMethod().toBuilder().setFullMethodName(name).build();
    }
}
