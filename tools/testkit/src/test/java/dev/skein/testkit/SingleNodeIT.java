package dev.skein.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

class SingleNodeIT {

    private static final List<SkeinClient> injected = new ArrayList<>();
    private static final List<URI> gateways = new ArrayList<>();
    private static List<Path> directoriesBefore;

    @BeforeAll
    static void listDirectories() throws IOException {
        directoriesBefore = dataDirectories();
    }

    @AfterAll
    static void nothingIsLeft() throws IOException {
        for (SkeinClient client : injected) {
            SkeinException closed = assertThrows(
                    SkeinException.class, () -> client.blocking().publish("room", OutgoingMessage.of("late")));
            assertEquals(Reason.CLIENT_CLOSED, closed.reason());
        }
        for (URI gateway : gateways) {
            assertThrows(ConnectException.class, () -> new Socket(gateway.getHost(), gateway.getPort()).close());
        }
        assertEquals(directoriesBefore, dataDirectories());
    }

    private static List<Path> dataDirectories() throws IOException {
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.filter(file -> file.getFileName().toString().matches("skein-testkit-\\d+"))
                    .sorted()
                    .toList();
        }
    }

    @Nested
    @ExtendWith(SkeinExtension.class)
    class ForAClass {

        @Test
        void eachParameterIsANewClientOfTheSameNode(SkeinClient writer, SkeinClient reader) {
            injected.add(writer);
            assertNotEquals(writer, reader);
            writer.blocking().publish("room", OutgoingMessage.of("hello"));
            assertEquals(1, reader.blocking().describeChannel("room").lastSerial());
        }
    }

    @Nested
    class OneClusterPerMethod {

        @RegisterExtension
        final SkeinExtension skein = SkeinExtension.singleNode();

        @RegisterExtension
        final SkeinExtension other = SkeinExtension.singleNode();

        @Test
        void twoClustersRunSideBySide() {
            for (SkeinExtension each : List.of(skein, other)) {
                gateways.add(each.gateway());
                Receipt receipt = each.client().blocking().publish("room", OutgoingMessage.of("hello"));
                assertEquals(1, receipt.serial());
            }
        }

        @RepeatedTest(2)
        void startsEmptyAndKeepsMessagesThroughARestart() {
            gateways.add(skein.gateway());
            assertEquals(
                    1,
                    skein.client()
                            .blocking()
                            .publish("room", OutgoingMessage.of("hello"))
                            .serial());

            skein.region("local").stop();
            assertFalse(skein.region("local").isRunning());
            skein.region("local").restore();

            assertEquals(
                    "hello",
                    skein.client()
                            .blocking()
                            .history(HistoryQuery.oldestFirst("room"))
                            .messages()
                            .get(0)
                            .text());
        }
    }
}
