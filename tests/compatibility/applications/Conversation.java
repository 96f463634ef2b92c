package example;

import dev.skein.client.ClientTls;
import dev.skein.client.Credential;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** What every application does with the client. The working directory holds the cluster's certificates and key. */
final class Conversation {

    private Conversation() {}

    static SkeinClient connect() throws Exception {
        ClientTls tls = ClientTls.trusting(Path.of("ca.pem"));
        // Only reads the files. A key in this form needs the bundled part of Bouncy Castle.
        builder(tls.withCertificate(Path.of("a.pem"), Path.of("traditional-key.pem"))).build().close();
        return builder(tls).build();
    }

    private static SkeinClientBuilder builder(ClientTls tls) throws Exception {
        return SkeinClient.builder()
                .endpoints(System.getProperty("endpoint"))
                .tls(tls)
                .credential(Credential.apiKey(Files.readString(Path.of("root.key"))));
    }

    /** Publishes, receives, is refused and calls the admin API. Returns what came of each. */
    static String run(SkeinClient client) {
        String channel = "chat:" + ProcessHandle.current().pid();
        CompletableFuture<String> received = new CompletableFuture<>();
        client.subscribe(channel, SubscribeOptions.fromSerial(1), event -> {
            if (event instanceof Message message) {
                received.complete(message.payload().utf8());
            }
        });
        long serial = client.blocking().publish(channel, OutgoingMessage.of("hello")).serial();
        int nodes = client.admin().status(false).join().nodes().size();
        return "serial " + serial + ", received " + received.join() + ", " + refusal(client) + ", " + nodes + " nodes";
    }

    private static String refusal(SkeinClient client) {
        try {
            return "accepted " + client.blocking().publish("missing:room", OutgoingMessage.of("x"));
        } catch (SkeinException refused) {
            return "refused " + refused.reason();
        }
    }
}
