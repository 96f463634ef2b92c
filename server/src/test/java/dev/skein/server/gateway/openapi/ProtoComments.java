package dev.skein.server.gateway.openapi;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The comments of the protos, which compiled descriptors lack. A message of the gateway that only refers to its twin in
 * the client protocol gets the twin's comments, so that the description stands by itself.
 */
final class ProtoComments {

    private static final Path PROTOS = Path.of("../proto/src/main/proto");
    private static final Pattern TWIN = Pattern.compile("See skein\\.client\\.v1\\.(\\w+)\\.");

    private ProtoComments() {}

    static String of(FileDescriptor file, String declaration) throws IOException {
        return above(source(file), declaration);
    }

    static String of(Descriptor message) throws IOException {
        String own = of(message.getFile(), "message " + message.getName() + " ");
        Matcher twin = TWIN.matcher(own);
        return plain(twin.find() ? above(clientProtocol(), "message " + twin.group(1) + " ") + " " + own : own);
    }

    static String of(FieldDescriptor field) throws IOException {
        String name = field.getContainingType().getName();
        String line = " +\\w.* " + field.getName() + " = ";
        String own = above(body(source(field.getFile()), name), line);
        Matcher twin = TWIN.matcher(of(field.getFile(), "message " + name + " "));
        return plain(own.isEmpty() && twin.find() ? above(body(clientProtocol(), twin.group(1)), line) : own);
    }

    /** Without references to the protos. */
    private static String plain(String comment) {
        return comment.replaceAll("; see skein\\.[\\w.]+\\w", "")
                .replaceAll("(See|Over gRPC, use) skein\\.[\\w.]+\\.", "")
                .replaceAll(" +", " ")
                .strip();
    }

    private static String source(FileDescriptor file) throws IOException {
        return Files.readString(PROTOS.resolve(file.getName()));
    }

    private static String clientProtocol() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(PROTOS.resolve("skein/client/v1"))) {
            for (Path file : files.sorted().toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }

    private static String body(String source, String message) {
        int start = source.indexOf("\nmessage " + message + " ");
        return source.substring(start, source.indexOf("\n}", start));
    }

    /** The comment above the first line that matches. */
    private static String above(String source, String line) {
        Matcher found = Pattern.compile("(?m)^((?: *//.*\n)*)" + line).matcher(source);
        return found.find() ? found.group(1).replaceAll("(^|\n) *//", "").strip() : "";
    }
}
