package dev.skein.server.gateway.openapi;

import static dev.skein.server.gateway.openapi.OpenApiDocument.COMMITTED;
import static dev.skein.server.gateway.openapi.OpenApiDocument.GATEWAY;
import static dev.skein.server.gateway.openapi.OpenApiDocument.TEMPLATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the OpenAPI description with the gateway's source. {@link OpenApiIT} compares it with a running node. */
class OpenApiReferenceTest {

    @Test
    void theDescriptionIsCurrent() throws IOException {
        String generated = OpenApiDocument.generate();
        if ("write".equals(System.getProperty("skein.reference"))) {
            Files.writeString(COMMITTED, generated);
        }
        assertIterableEquals(
                generated.lines().toList(),
                Files.readAllLines(COMMITTED),
                COMMITTED + " is stale; run scripts/reference");
    }

    @Test
    void itRefersToNoOtherFile() throws IOException {
        Pattern reference = Pattern.compile("skein\\.\\w+\\.v1|\\.proto\\b|\\.md\\b");
        assertEquals(
                List.of(),
                Files.readAllLines(COMMITTED).stream()
                        .filter(reference.asPredicate())
                        .toList());
    }

    /** The generator compares the methods of the server API. */
    @Test
    void everyRouteOutsideTheConsoleIsDescribed() throws IOException {
        Set<String> served = literals(GATEWAY, "\"(/(?!console)[a-z][\\w/.-]*)\"");
        served.add("/api/batch");
        Set<String> described = new TreeSet<>();
        OpenApiDocument.read(TEMPLATE).get("paths").propertyNames().forEach(described::add);
        assertEquals(served, described, "the paths in " + TEMPLATE);
    }

    /** No proto defines this response. */
    @Test
    void everyFieldOfAPollIsDescribed() throws IOException {
        Set<String> described = new TreeSet<>();
        OpenApiDocument.forEachObjectSchema(
                OpenApiDocument.read(TEMPLATE).at("/components/schemas/Poll"),
                schema -> schema.get("properties").propertyNames().forEach(described::add));
        assertEquals(
                literals(GATEWAY.resolve("feed"), "write(?:\\w*Property\\w*|Name)\\(\\s*\"(\\w+)\""),
                described,
                "the fields of Poll in " + TEMPLATE);
    }

    private static Set<String> literals(Path sources, String regex) throws IOException {
        Set<String> found = new TreeSet<>();
        Pattern literal = Pattern.compile(regex);
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                literal.matcher(Files.readString(file)).results().forEach(match -> found.add(match.group(1)));
            }
        }
        return found;
    }
}
