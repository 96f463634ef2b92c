package dev.skein.compatibility.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged client inside applications that have other versions of its libraries, against three real nodes. */
@Tag("slow")
class PackagedClientIT {

    private static final String CONVERSATION = "serial 1, received hello, refused UNKNOWN_NAMESPACE, 3 nodes";

    @TempDir
    private static Path work;

    private static ProbedCluster cluster;
    private static ExampleApplications applications;

    @BeforeAll
    static void start() throws Exception {
        applications = ExampleApplications.build(Files.createDirectory(work.resolve("applications")));
        cluster = ProbedCluster.start(Files.createDirectory(work.resolve("cluster")));
        writeTraditionalKey(cluster.directory());
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void worksInSpringBoot3() throws Exception {
        String output = run(applications.classPath("spring-boot-3"));
        assertTrue(output.contains(CONVERSATION) && output.contains("Netty 4.1."), output);
    }

    @Test
    void worksBesideOtherVersionsOfItsLibraries() throws Exception {
        String output = run(applications.classPath("other-versions"));
        assertTrue(output.contains(CONVERSATION) && output.contains("protobuf 4"), output);
    }

    @Test
    void worksInAFatJarThatLostItsServiceFiles() throws Exception {
        String output = run(applications.classes("other-versions")
                + File.pathSeparator
                + fatJar(applications.libraries("other-versions")));
        assertTrue(output.contains(CONVERSATION), output);
    }

    @Test
    void worksAsAModule() throws Exception {
        String modules = applications.libraries("other-versions").stream()
                .filter(jar -> jar.getFileName().toString().matches("(skein-client|slf4j-api).*"))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));

        String output = run(applications.classPath("other-versions"), "-p", modules, "--add-modules=skein.client");

        assertTrue(output.contains(CONVERSATION), output);
    }

    @Test
    void bringsNothingThatCouldCollide() throws IOException {
        assertEquals(
                List.of(),
                entries(ExampleApplications.packaged("")).stream()
                        .filter(
                                name -> !name.matches(
                                        "module-info.class|dev/skein/client/.*|META-INF/(MANIFEST.MF|maven/.*|skein-client-.*|services/dev.skein.client.*)"))
                        .toList());
        assertEquals(
                List.of(),
                applications.libraries("spring-boot-3").stream()
                        .map(jar -> jar.getFileName().toString())
                        .filter(name -> name.matches("(grpc|proto|guava|bcprov|skein-(?!client)).*"))
                        .toList());
    }

    @Test
    void comesWithSourcesAndJavadoc() throws IOException {
        assertTrue(entries(ExampleApplications.packaged("-sources")).contains("dev/skein/client/SkeinClient.java"));
        List<String> javadoc = entries(ExampleApplications.packaged("-javadoc"));
        assertTrue(
                javadoc.containsAll(List.of("dev/skein/client/SkeinClient.html", "dev/skein/client/admin/Admin.html")));
        assertFalse(javadoc.stream().anyMatch(name -> name.contains("/internal/")));
    }

    private static String run(String classPath, String... options) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String endpoint = "-Dendpoint=" + cluster.servers().get(0).clientAddress();
        List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", endpoint));
        Collections.addAll(command, options);
        Collections.addAll(command, "-cp", classPath, "example.Application");
        return ExampleApplications.run(cluster.directory(), command);
    }

    /** The first file of each name wins, and {@code META-INF} is dropped: the worst that a fat jar can do. */
    private static Path fatJar(List<Path> libraries) throws IOException {
        Path fat = work.resolve("fat.jar");
        Set<String> written = new HashSet<>();
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(fat)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Path library : libraries) {
                copyEntries(library, written, out);
            }
        }
        return fat;
    }

    private static void copyEntries(Path jar, Set<String> written, ZipOutputStream out) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (!entry.getName().startsWith("META-INF/") && written.add(entry.getName())) {
                    out.putNextEntry(new ZipEntry(entry.getName()));
                    try (InputStream content = zip.getInputStream(entry)) {
                        content.transferTo(out);
                    }
                }
            }
        }
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }
    }

    /** The first node's key as {@code openssl ec} writes it. */
    private static void writeTraditionalKey(Path directory) throws IOException {
        try (PemReader in = new PemReader(Files.newBufferedReader(directory.resolve("a-key.pem")));
                PemWriter out = new PemWriter(Files.newBufferedWriter(directory.resolve("traditional-key.pem")))) {
            PrivateKeyInfo pkcs8 = PrivateKeyInfo.getInstance(in.readPemObject().getContent());
            ECPrivateKey bare = ECPrivateKey.getInstance(pkcs8.parsePrivateKey());
            ECPrivateKey withCurve = new ECPrivateKey(
                    256, bare.getKey(), pkcs8.getPrivateKeyAlgorithm().getParameters());
            out.writeObject(new PemObject("EC PRIVATE KEY", withCurve.getEncoded()));
        }
    }
}
