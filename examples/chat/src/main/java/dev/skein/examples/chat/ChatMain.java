package dev.skein.examples.chat;

import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the chat until the process is stopped. The defaults are the addresses of {@code skein dev}. */
@Command(name = "chat", showDefaultValues = true, description = "Runs the example chat's backend.")
public final class ChatMain implements Callable<Integer> {

    @Option(names = "--port", description = "The port of the page, on 127.0.0.1; 0 picks a free one.")
    private int port = 8080;

    @Option(names = "--endpoints", split = ",", description = "Client addresses of Skein nodes.")
    private List<String> endpoints = List.of("127.0.0.1:7201");

    @Option(names = "--gateway", description = "Skein's gateway, as browsers reach it.")
    private URI gateway = URI.create("http://127.0.0.1:7203");

    @Option(names = "--token-secret", description = "The secret of skein dev --token-secret; 32 characters or more.")
    private String tokenSecret = "example-secret-for-development-only";

    @Option(names = "--api-key", description = "The backend's API key. If empty, the token secret, as in skein dev.")
    private String apiKey = "";

    @Option(names = "--archive", description = "The file that all messages are appended to.")
    private Path archive = Path.of("chat-archive.jsonl");

    @Option(names = "--help", usageHelp = true, description = "Print this text.")
    boolean help;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ChatMain()).execute(arguments));
    }

    @Override
    public Integer call() {
        try {
            serve(new Tokens(tokenSecret));
            return 0;
        } catch (SkeinException | IOException | IllegalArgumentException failed) {
            System.err.println("cannot run the chat: " + failed.getMessage());
            return 1;
        }
    }

    private void serve(Tokens tokens) throws IOException {
        try (SkeinClient skein = SkeinClient.builder()
                        .endpoints(endpoints)
                        .credentials(() -> Credential.apiKey(apiKey.isEmpty() ? tokenSecret : apiKey))
                        .build();
                ChatServer chat = new ChatServer(skein, tokens, gateway, port);
                Archiver archiver = new Archiver(skein, archive)) {
            System.out.println("The chat is at " + chat.address());
            archiver.await();
        }
    }
}
