package example;

import com.google.protobuf.RuntimeVersion;
import dev.skein.client.SkeinClient;

/** Uses the client, and prints which protobuf the application itself sees. */
public final class Application {

    public static void main(String[] arguments) throws Exception {
        try (SkeinClient client = Conversation.connect()) {
            System.out.println(Conversation.run(client));
        }
        System.out.println("protobuf " + RuntimeVersion.class.getField("MAJOR").get(null));
    }
}
