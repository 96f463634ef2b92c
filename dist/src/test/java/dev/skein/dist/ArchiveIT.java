package dev.skein.dist;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The archive's files and its launcher, as a user meets them. */
@Tag("slow")
class ArchiveIT {

    private static final String READY = "Skein is ready";
    private static final long MEBIBYTE = 1 << 20;

    @TempDir
    static Path root;

    private static Installation installation;

    @BeforeAll
    static void install() throws IOException {
        installation = Installation.unpack(root);
    }

    @Test
    void helpAndCompletionHaveEveryCommand() throws IOException {
        String help = installation.run(0, "skein --help");
        List<String> completed = List.of(complete("skein ''").split("\\s+"));
        for (String command : "dev server cluster region zone node router drill publish certificates".split(" ", -1)) {
            assertTrue(help.contains("\n  " + command + " "), command + " in:\n" + help);
            assertTrue(completed.contains(command), command + " in " + completed);
        }
        assertEquals("--wipe", complete("skein cluster down --wi").strip());
    }

    @Test
    void holdsWhatAnApplicationNeedsOutsideACheckout() throws IOException {
        installation.run(0, """
                set -ex
                cd "$INSTALLATION/share"
                ls ../CHANGELOG.md openapi.yaml proto/skein/client/v1/messaging.proto examples/chat/page/index.html
                test -x examples/chat/run
                test -z "$(find . -name node_modules)"
                if command -v npm; then
                  tar -tzf client-js/skein-client-%s.tgz package/dist/index.js package/LICENSE
                fi
                """.formatted(Installation.VERSION));
    }

    @Test
    void aServersClassPathHoldsOnlyTheServer() throws IOException {
        String classPath = installation
                .run(0, "SKEIN_JAVA_OPTS=-XshowSettings:properties skein server --version")
                .replaceFirst("(?s).*java.class.path = (.*?)java.class.version.*", "$1")
                .replace(installation.home().toString(), "");
        assertTrue(classPath.contains("skein-server"), classPath);
        String tools = "junit|jmh|archunit|jqwik|jazzer|kafka|jnats|-tests|benchmarks|local-cluster|skein-cli|tools/";
        assertFalse(Pattern.compile(tools).matcher(classPath).find(), classPath);
        installation.run(
                1, "grep -la -e HastyLeader.class -e InMemoryShardStore.class -r '" + installation.home() + "/lib'");
    }

    @Test
    void theHeapFollowsTheMemory() throws IOException {
        assertEquals(400 * MEBIBYTE, serverHeap("-XX:MaxRAM=1000m"));
        assertEquals(64 * MEBIBYTE, serverHeap("-XX:MaxRAM=128m"));
        assertEquals(8192 * MEBIBYTE, serverHeap("-XX:MaxRAM=64g"));
        assertEquals(256 * MEBIBYTE, serverHeap("-Xmx256m -XX:+UseG1GC"));
    }

    @Test
    void theNoticeNamesExactlyTheBundledLibraries() throws IOException {
        List<String> named = Pattern.compile("(\\S+-)\\*")
                .matcher(Files.readString(installation.home().resolve("NOTICE")))
                .results()
                .map(match -> match.group(1))
                .toList();
        List<String> jars = Installation.names(installation.home().resolve("lib")).stream()
                .filter(name -> name.endsWith(".jar") && !name.startsWith("skein-"))
                .toList();
        jars.forEach(jar -> assertTrue(named.stream().anyMatch(jar::startsWith), jar + " is not in NOTICE"));
        named.forEach(name -> assertTrue(jars.stream().anyMatch(jar -> jar.startsWith(name)), name + "* is gone"));
        assertTrue(Files.readString(installation.home().resolve("LICENSE")).contains("Apache License"));
    }

    @Test
    void theServiceAcceptsTheExampleConfigurationAfterTheStepsInItsComments() throws IOException {
        String checked = installation.run(0, """
                set -e
                local_paths() { sed "s|/etc/skein|$PWD/etc|g; s|/opt/skein|'$INSTALLATION'|g" "$INSTALLATION/$1"; }
                mkdir etc
                local_paths conf/node.yaml > etc/node.yaml
                eval "$(grep -o 'skein certificates .*' etc/node.yaml)"
                echo root.0123456789abcdef0123456789abcdef > etc/root.key
                chmod 600 etc/root.key
                eval "$(local_paths share/skein.service | sed -n 's/^ExecStart=//p') --check-config"
                """);
        assertTrue(checked.contains(": good;"), checked);
        assertFalse(checked.contains("warning"), checked);
    }

    @Test
    void namesAMissingOrOldRuntime() throws IOException {
        assertTrue(installation.run(1, "JAVA_HOME=/nowhere skein --help").contains("JAVA_HOME: /nowhere (expected:"));
        String old = installation.run(1, """
                mkdir -p old/bin && touch old/bin/java && chmod +x old/bin/java
                echo 'JAVA_VERSION="21.0.1"' > old/release
                JAVA_HOME=$PWD/old skein --help
                """);
        assertTrue(old.contains("version 21.0.1 (expected: Java 25 or later"), old);
    }

    @Test
    void devServesTheConsoleAndDeletesItsTemporaryData() throws Exception {
        int port = freePort();
        try (Shell dev = installation.start("exec skein dev --port " + port)) {
            dev.awaitOutput(READY);
            HttpRequest console = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 2) + "/console"))
                    .build();
            assertEquals(
                    200,
                    HttpClient.newHttpClient()
                            .send(console, BodyHandlers.discarding())
                            .statusCode());
            assertFalse(Installation.names(installation.temporary()).isEmpty());
            dev.close();
            assertEquals(0, dev.waitForExit());
            assertTrue(dev.output().startsWith(READY) && dev.output().endsWith("to stop.\n"), dev.output());
        }
        assertEquals(List.of(), Installation.names(installation.temporary()));
    }

    @Test
    void devKeepsDataAndChecksCredentialsWhenAskedTo() throws IOException {
        int port = freePort();
        String secret = "a-secret-of-at-least-32-characters";
        String dev = "exec skein dev --data \"it's \\$data\" --port " + port;
        String endpoints = " --endpoints 127.0.0.1:" + port;
        try (Shell first = installation.start(dev)) {
            first.awaitOutput(READY);
            installation.run(0, "skein publish room kept" + endpoints);
        }
        try (Shell second = installation.start(dev + " --token-secret " + secret)) {
            second.awaitOutput(READY);
            installation.run(1, "skein history room" + endpoints);
            String history = installation.run(0, "SKEIN_API_KEY=" + secret + " skein history room" + endpoints);
            assertTrue(history.contains("kept"), history);
        }
        assertTrue(Files.isDirectory(installation.work().resolve("it's $data")));
    }

    @Test
    void aServerIsSizedByTheStatedResources() throws IOException {
        String flags = installation
                .run(
                        0,
                        "SKEIN_MEMORY_MIB=1000 SKEIN_CPUS=3 SKEIN_JAVA_OPTS='-XX:+PrintFlagsFinal -version' skein server")
                .replaceAll(" +", " ");
        for (String flag : List.of(
                "MaxHeapSize = " + 400 * MEBIBYTE,
                "InitialHeapSize = " + 100 * MEBIBYTE,
                "MaxDirectMemorySize = " + 300 * MEBIBYTE,
                "ActiveProcessorCount = 3")) {
            assertTrue(flags.contains(" " + flag + " "), flag);
        }
        String larger = "SKEIN_JAVA_OPTS='-XX:MaxRAMPercentage=70.0 -XX:+PrintFlagsFinal -version' skein server";
        assertTrue(installation
                .run(0, "SKEIN_MEMORY_MIB=1000 " + larger)
                .replaceAll(" +", " ")
                .contains(" MaxHeapSize = " + 700 * MEBIBYTE));
        installation.run(0, "SKEIN_MEMORY_MIB=4000 SKEIN_JAVA_OPTS='-Xmx128m -version' skein server");
        installation.run(0, "SKEIN_MEMORY_MIB=500 SKEIN_JAVA_OPTS='-Xms256m -version' skein server");
        assertTrue(
                installation.run(1, "SKEIN_MEMORY_MIB=4Gi skein server").contains("SKEIN_MEMORY_MIB: 4Gi (expected"));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void devListensOnAnotherAddress() throws Exception {
        int port = freePort();
        try (Shell dev = installation.start("exec skein dev --listen 127.0.0.2 --port " + port)) {
            dev.awaitOutput("http://127.0.0.2:" + (port + 2) + "/console");
            installation.run(0, "skein publish room hello --endpoints 127.0.0.2:" + port);
            HttpRequest console = HttpRequest.newBuilder(URI.create("http://127.0.0.2:" + (port + 2) + "/console"))
                    .build();
            assertEquals(
                    200,
                    HttpClient.newHttpClient()
                            .send(console, BodyHandlers.discarding())
                            .statusCode());
        }
    }

    @Test
    void aLibrarysLogIsJsonToo() throws IOException {
        List<Integer> ports = Ports.free(3);
        String config = """
                cluster:
                  name: test
                  regions: [us]
                  nodes: [{id: a, region: us, zone: a, peer: '127.0.0.1:%d', client: '127.0.0.1:%d'}]
                  namespaces: [{name: default, shards: 1}]
                node:
                  id: a
                  transport: plaintext
                  dataDirectory: json-data
                  logFormat: json
                  tracing: {endpoint: 'http://127.0.0.1:%d/v1/traces', sampleOneIn: 1}
                """.formatted(ports.toArray());
        try (Shell node =
                installation.start("cat > json.yaml <<END\n" + config + "END\nexec skein server --config json.yaml")) {
            node.awaitOutput("ready node=a");
            installation.run(0, "skein publish room hello --endpoints 127.0.0.1:" + ports.get(1));

            // The exporter logs through java.util.logging that nobody listens at its endpoint.
            node.awaitOutput("\"logger\":\"io.opentelemetry");
        }
    }

    @Test
    void devNamesATakenPort() throws IOException {
        int port = freePort();
        try (ServerSocket taken = new ServerSocket(port + 2, 1, InetAddress.getLoopbackAddress())) {
            String refused = installation.run(3, "skein dev --port " + port);
            assertTrue(refused.startsWith("skein dev: port " + taken.getLocalPort() + " is in use"), refused);
        }
    }

    @Test
    void commandsWriteTheirArchivesAndIgnoreACorruptOne() throws IOException {
        int port = freePort();
        String cached = "unset SKEIN_CACHE; export SKEIN_ENDPOINTS=127.0.0.1:" + port + "\n";
        String source = cached + "SKEIN_JAVA_OPTS=-Xlog:class+load skein %s | grep -E '%s source'\n";
        String publish = source.formatted("publish room hello", "SkeinMain");
        String help = source.formatted("dev --help", "DevMain");
        try (Shell dev = installation.start(cached + "exec skein dev --port " + port)) {
            dev.awaitOutput(READY);
            installation.run(2, cached + "skein publish --misspelt");
            assertTrue(installation.run(0, publish).contains("source: file:"));
            installation.run(0, "test ! -e ~/.cache/skein/classes-*/client.tried");
            awaitArchive(publish);

            installation.run(0, """
                    archive=$(echo ~/.cache/skein/classes-*/client.jsa)
                    chmod u+w "$archive"
                    dd if=/dev/zero of="$archive" bs=1048576 seek=1 count=8 conv=notrunc
                    """);
            assertTrue(installation.run(0, publish).contains("source: file:"));

            String withoutRoom = cached + "ulimit -f 1000; SKEIN_CACHE=$PWD/small skein publish room a --json";
            for (int i = 0; i < 2; i++) {
                assertEquals(1, installation.run(0, withoutRoom).lines().count());
            }
            dev.close();
            assertEquals(0, dev.waitForExit());
        }
        awaitArchive(help);
    }

    private static void awaitArchive(String command) {
        eventually(
                Duration.ofMinutes(3),
                () -> assertTrue(installation.run(0, command).contains("source: shared objects file")));
    }

    @Test
    void aCommandRunsWithoutAWritableCache() throws IOException {
        String refused = installation.run(2, "touch file; SKEIN_CACHE=$PWD/file/cache skein publish");
        assertFalse(refused.contains("cache"), refused);
    }

    @Test
    void aDeliberateDefectNeedsACheckout() throws IOException {
        String refused = installation.run(2, "skein drill --mutation ack-before-commit");
        assertTrue(refused.contains("scripts/drill"), refused);
    }

    private static String complete(String words) throws IOException {
        return installation.run(0, """
                source "$INSTALLATION/share/skein-completion.bash"
                COMP_WORDS=(%s) && COMP_CWORD=$((${#COMP_WORDS[@]} - 1)) && COMP_LINE="${COMP_WORDS[*]}"
                _complete_skein 2> /dev/null
                echo "${COMPREPLY[@]}"
                """.formatted(words));
    }

    private static long serverHeap(String options) throws IOException {
        String flags =
                installation.run(0, "SKEIN_JAVA_OPTS='" + options + " -XX:+PrintFlagsFinal -version' skein server");
        Matcher heap = Pattern.compile(" MaxHeapSize += (\\d+)").matcher(flags);
        assertTrue(heap.find(), flags);
        return Long.parseLong(heap.group(1));
    }

    /** The client port of four free ports. */
    private static int freePort() throws IOException {
        return Ports.free(4).get(1);
    }
}
