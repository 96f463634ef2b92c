package dev.skein.systemtests.tls;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.ClassPath;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Every RPC there is: of all generated services, and of gRPC's own that nodes serve. */
final class EveryRpc {

    private static List<MethodDescriptor<?, ?>> found;

    private EveryRpc() {}

    static synchronized List<MethodDescriptor<?, ?>> list() throws ReflectiveOperationException, IOException {
        if (found == null) {
            found = scan();
        }
        return found;
    }

    private static List<MethodDescriptor<?, ?>> scan() throws ReflectiveOperationException, IOException {
        List<ServiceDescriptor> services = new ArrayList<>();
        ClassPath classes = ClassPath.from(EveryRpc.class.getClassLoader());
        for (ClassPath.ClassInfo generated : classes.getTopLevelClassesRecursive("dev.skein.proto")) {
            if (generated.getSimpleName().endsWith("Grpc")) {
                services.add((ServiceDescriptor) Class.forName(generated.getName())
                        .getMethod("getServiceDescriptor")
                        .invoke(null));
            }
        }
        assertTrue(services.size() >= 7, services::toString);
        services.add(HealthGrpc.getServiceDescriptor());
        services.add(ServerReflectionGrpc.getServiceDescriptor());
        return services.stream()
                .flatMap(service -> service.getMethods().stream())
                .sorted(Comparator.comparing(MethodDescriptor::getFullMethodName))
                .<MethodDescriptor<?, ?>>map(method -> method)
                .toList();
    }
}
