package dev.skein.examples.orders;

import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Appends to, lists and follows the events of an order. */
@RestController
@RequestMapping("/orders/{order}")
class OrderController {

    /** An event and its position in the order's channel. */
    record Event(long serial, String text) {
        static Event of(Message message) {
            return new Event(message.serial(), message.text());
        }
    }

    /** {@code duplicate} is true if an earlier request with the same key has appended the event. */
    record Appended(long serial, boolean duplicate) {}

    private final SkeinClient skein;

    OrderController(SkeinClient skein) {
        this.skein = skein;
    }

    /** A caller that gets no response repeats the request with the same key, and the event is stored once. */
    @PostMapping("/events")
    Mono<Appended> append(
            @PathVariable long order, @RequestHeader("Idempotency-Key") String key, @RequestBody String text) {
        OutgoingMessage message = OutgoingMessage.of(text).withMessageId(key);
        return Mono.fromFuture(skein.publish(channel(order), message))
                .map(receipt -> new Appended(receipt.serial(), receipt.duplicate()));
    }

    @GetMapping("/events")
    Flux<Event> list(@PathVariable long order) {
        return Mono.fromFuture(skein.history(HistoryQuery.oldestFirst(channel(order))))
                .expand(page -> Mono.justOrEmpty(page.next()).flatMap(next -> Mono.fromFuture(skein.history(next))))
                .flatMapIterable(page -> page.messages())
                .map(Event::of);
    }

    /** Server-sent events. A browser that reconnects sends the last id, and continues without a gap or a duplicate. */
    @GetMapping(path = "/stream", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<ServerSentEvent<Event>> follow(
            @PathVariable long order, @RequestHeader(name = "Last-Event-ID", defaultValue = "0") long last) {
        return JdkFlowAdapter.flowPublisherToFlux(
                        skein.publisher(channel(order), SubscribeOptions.fromSerial(last + 1)))
                .ofType(Message.class)
                .map(message -> ServerSentEvent.builder(Event.of(message))
                        .id(Long.toString(message.serial()))
                        .build());
    }

    @ExceptionHandler
    ProblemDetail invalid(IllegalArgumentException invalid) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.BAD_REQUEST, invalid.getMessage());
    }

    @ExceptionHandler
    ProblemDetail failed(SkeinException failed) {
        boolean retry = failed.retryable() || failed.outcomeUnknown();
        return ProblemDetail.forStatusAndDetail(
                retry ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.BAD_GATEWAY, failed.getMessage());
    }

    private static String channel(long order) {
        return "order." + order;
    }
}
