package dev.skein.examples.orders;

import dev.skein.client.SkeinClient;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** The service's entry point and its beans. */
@SpringBootApplication(proxyBeanMethods = false)
public class OrdersApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(OrdersApplication.class, arguments);
    }

    /** One client for the whole application. Spring closes it, which lets publishes in flight finish. */
    @Bean
    SkeinClient skein(@Value("${skein.endpoints}") List<String> endpoints) {
        return SkeinClient.builder().endpoints(endpoints).agent("orders").build();
    }
}
