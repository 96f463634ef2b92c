package dev.skein.server.gateway.hook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.loopback.ManualLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientHooksTest {

    private final ManualLoop loop = new ManualLoop();
    private final FakeBackend backend = new FakeBackend(
            loop,
            "event: publish, channels: ['bin:*', 'default:$raw'], binaryEncoding: true",
            "event: publish, httpHeaders: [Cookie, X-Real-IP, X-Key], emulatedHeaders: [X-App, Cookie],"
                    + " staticHeaders: [{name: X-Key, value: secret}]",
            "event: rpc, methods: [ping, 'orders.*']");
    private final List<HookOutcome> outcomes = new ArrayList<>();
    private ClientHooks client = client(new DefaultHttpHeaders());

    @Test
    void theFirstMatchingHookIsAsked() {
        Hooks hooks = backend.hooks;

        assertSame(hooks.of(Event.PUBLISH), hooks.ofChannel(Event.PUBLISH, "$raw"));
        assertSame(hooks.of(Event.PUBLISH), hooks.ofChannel(Event.PUBLISH, "$bin:a"));
        assertEquals(
                List.of("*"),
                hooks.ofChannel(Event.PUBLISH, "binary:a").config().scope());
        assertNull(hooks.ofChannel(Event.SUBSCRIBE, "bin:a"));
        assertSame(hooks.ofMethod("ping"), hooks.ofMethod("orders.list"));
        assertNull(hooks.ofMethod("pings"));
    }

    @Test
    void aRequestHasCentrifugosFieldsAndThePayloadsOwnBytes() {
        publish("chat:a", "{\"n\": 1.50}");
        publish("bin:a", "no JSON");

        String common = "{'client':'c1','transport':'websocket','protocol':'json','encoding':";
        assertEquals(
                List.of(
                        common + "'json','user':'','channel':'chat:a','data':{'n': 1.50}}",
                        common + "'binary','user':'','channel':'bin:a','b64data':'bm8gSlNPTg=='}"),
                backend.open.stream().map(FakeBackend.Exchange::body).toList());
    }

    @Test
    void aPayloadThatAJsonHookCannotSeeIsRefused() {
        publish("chat:a", "1,\"user\":\"admin\"");
        loop.run();

        assertEquals(List.of(), backend.open);
        assertEquals(107, ((HookOutcome.Refused) outcomes.get(0)).error().getCode());
    }

    @ParameterizedTest
    @CsvSource({
        "room, room",
        "default:room, room",
        "default:a:b, default:a:b",
        "$default:club, $club",
        "chat:$club, $chat:club",
        "$chat:club, $chat:club"
    })
    void theBackendSeesOneSpellingOfAChannel(String written, String sent) {
        assertEquals(sent, ClientHooks.spelling(written));
    }

    @Test
    void onlyListedHeadersAreForwardedAndTheClientReplacesNoTrustedOne() {
        client = client(new DefaultHttpHeaders()
                .add("Cookie", "a=1")
                .add("cookie", "b=2")
                .add("X-Key", "forged")
                .add("Authorization", "not listed"));
        client.emulate(Map.of("x-APP", "shop", "Cookie", "forged", "X-Real-IP", "forged"));

        publish("chat:a", "1");
        publish("bin:a", "1");

        assertEquals(
                Map.of("cookie", "a=1; b=2", "x-key", "secret", "x-app", "shop", "content-type", "application/json"),
                backend.open.get(0).request().headers());
        assertEquals(
                Map.of("content-type", "application/json"),
                backend.open.get(1).request().headers());
    }

    @Test
    void anEmulatedHeaderIsSentInUtf8() {
        client.emulate(Map.of("X-App", "✓"));

        publish("chat:a", "1");

        assertEquals("\342\234\223", backend.open.get(0).request().headers().get("x-app"));
    }

    @ParameterizedTest
    @CsvSource({"no-cors, 0", "navigate, 0", "cors, 1"})
    void aRequestThatEvadesTheOriginCheckGetsNoHeadersForwarded(String mode, int forwarded) {
        HttpHeaders headers = new DefaultHttpHeaders().add("Cookie", "a=1").add("Sec-Fetch-Mode", mode);

        assertEquals(forwarded, backend.hooks.request("sse", headers).headers().size());
    }

    @Test
    void aTaskKeepsItsPlaceAmongAChannelsEventsWithoutARequest() {
        List<Integer> outcomesBefore = new ArrayList<>();
        publish("a", "1");
        client.inTurn(
                backend.hooks.ofChannel(Event.PUBLISH, "a"), "default:a", () -> outcomesBefore.add(outcomes.size()));
        publish("a", "2");
        loop.run();
        backend.respond("{}");
        loop.run();

        assertEquals(List.of(1), outcomesBefore);
        assertEquals("2", sentData());
    }

    @Test
    void aChannelsEventsGoOneAtATimeAndDelayNoOtherChannel() {
        publish("a", "1");
        publish("default:a", "2");
        publish("b", "3");
        publish("a", "4");
        assertEquals("13", sentData());

        backend.respond("{}");
        loop.run();

        assertEquals("32", sentData());
    }

    @Test
    void oneClientTakesOnlyItsShareAndItsBacklogExpires() {
        for (int i = 0; i < 20; i++) {
            publish("c" + i, "1");
        }
        assertEquals(HookLimits.CLIENT_IN_FLIGHT_MAX, backend.open.size());

        loop.pause(4_001);
        backend.timeOut();
        loop.run();

        assertEquals(HookLimits.CLIENT_IN_FLIGHT_MAX - 1, backend.open.size());
        assertEquals(20 - backend.open.size(), outcomes.size());
    }

    @Test
    void aUsersReadsDoNotDelayTheirNamesakeInAnotherTenant() {
        List<String> rooms = IntStream.range(0, 20).mapToObj(i -> "room" + i).toList();
        FakeBackend reads = new FakeBackend(loop, "event: subscribe");
        List<Integer> inFlight = new ArrayList<>();
        for (String tenant : List.of("acme", "acme", "globex")) {
            var request = reads.hooks.request("websocket", new DefaultHttpHeaders());
            ClientHooks ann = new ClientHooks(reads.hooks, loop, loop, request, "c" + inFlight.size(), true);
            ann.belongsTo(tenant);
            ann.read("ann", rooms, true, null, _ -> {});
            inFlight.add(reads.open.size() / HookLimits.CLIENT_IN_FLIGHT_MAX);
        }

        assertEquals(List.of(1, 1, 2), inFlight);
    }

    @Test
    void nothingIsSentOrReportedAfterACancelOrAClose() {
        client.cancel(publish("a", "1"));
        client.cancel(publish("a", "2"));
        publish("a", "3");
        publish("a", "4");
        backend.respond("{}");
        loop.run();
        assertEquals("3", sentData());

        client.close();
        backend.respond("{}");
        loop.run();

        assertEquals("", sentData());
        assertEquals(List.of(), outcomes);
    }

    private ClientHooks client(HttpHeaders headers) {
        return new ClientHooks(backend.hooks, loop, loop, backend.hooks.request("websocket", headers), "c1", true);
    }

    private ClientHooks.Call publish(String channel, String data) {
        Hook hook = backend.hooks.ofChannel(Event.PUBLISH, channel);
        return client.inChannel(hook, "", channel, ByteString.copyFromUtf8(data), outcomes::add);
    }

    private String sentData() {
        return backend.open.stream()
                .map(each -> each.body().replaceAll(".*'data':(\\d)}", "$1"))
                .reduce("", String::concat);
    }
}
