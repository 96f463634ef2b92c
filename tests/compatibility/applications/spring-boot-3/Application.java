package example;

import dev.skein.client.SkeinClient;
import io.netty.util.Version;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Mono;

/** A web service that uses the client as a bean. It sends one request to itself and prints the response. */
@SpringBootApplication(proxyBeanMethods = false)
public class Application {

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context =
                SpringApplication.run(Application.class, "--server.address=127.0.0.1", "--server.port=0")) {
            String url = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/";
            System.out.println(WebClient.create(url).get().retrieve().bodyToMono(String.class).block());
            System.out.println("Netty " + Version.identify().get("netty-common").artifactVersion());
        }
    }

    @Bean
    SkeinClient skein() throws Exception {
        return Conversation.connect();
    }

    @Bean
    RouterFunction<ServerResponse> routes(SkeinClient skein) {
        return RouterFunctions.route()
                .GET("/", request -> Mono.fromFuture(CompletableFuture.supplyAsync(() -> Conversation.run(skein)))
                        .flatMap(ServerResponse.ok()::bodyValue))
                .build();
    }
}
