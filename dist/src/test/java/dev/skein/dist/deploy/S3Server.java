package dev.skein.dist.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** A MinIO server on a loopback address, with the bucket {@code backups}. */
final class S3Server {
    private static final String USER = "tester";
    private final String password = UUID.randomUUID().toString();
    private final String url;
    private final Path data;

    S3Server(Host host) throws IOException {
        Container container = new Container(host, "s3");
        url = "http://" + container.address() + ":9000";
        data = host.directory().resolve("s3-data");
        Files.createDirectories(data.resolve("backups"));
        Map.of("MINIO_ROOT_USER", USER, "MINIO_ROOT_PASSWORD", password, "MINIO_UPDATE", "off", "MINIO_BROWSER", "off")
                .forEach(container::set);
        container.awaitReady(
                container.start(List.of(
                        "minio", "server", "--quiet", "--address", container.address() + ":9000", data.toString())),
                9000,
                "/minio/health/cluster");
    }

    /** Everything that a client needs, so that it looks nowhere else. */
    Map<String, String> variables() {
        return Map.of(
                "AWS_ACCESS_KEY_ID",
                USER,
                "AWS_SECRET_ACCESS_KEY",
                password,
                "AWS_REGION",
                "us-east-1",
                "AWS_ENDPOINT_URL",
                url,
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** The server's files for the objects below a prefix; each object has one named {@code xl.meta}. */
    List<Path> files(String prefix) throws IOException {
        try (Stream<Path> tree = Files.walk(data.resolve("backups").resolve(prefix))) {
            return tree.filter(Files::isRegularFile).toList();
        }
    }

    long objects(String prefix) throws IOException {
        return files(prefix).stream().filter(file -> file.endsWith("xl.meta")).count();
    }
}
