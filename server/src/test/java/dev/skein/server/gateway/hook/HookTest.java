package dev.skein.server.gateway.hook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.edge.v1.HookResult;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.loopback.ManualLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HookTest {

    private final ManualLoop clock = new ManualLoop();
    private final FakeBackend backend = new FakeBackend(
            clock,
            "event: rpc, concurrency: 2, timeout: 1s,"
                    + " statuses: [{status: 401, code: 4501, message: login},"
                    + " {status: 429, code: 429, temporary: true}]");
    private final Hook hook = backend.hooks.of(Event.RPC);

    @Test
    void callsBeyondTheConcurrencyWaitInOrderAndKeepTheirDeadline() {
        Stream.of("a", "b", "c", "d").forEach(this::call);
        assertEquals(List.of("a", "b"), sent());

        clock.pause(300);
        backend.respond("{}");

        assertEquals(List.of("b", "c"), sent());
        assertEquals(Duration.ofMillis(700), backend.open.get(1).request().timeout());
    }

    @Test
    void aCallThatHasWaitedHalfItsTimeoutOrWasCancelledIsNotSent() {
        Stream.of("a", "b").forEach(this::call);
        CompletableFuture<HookOutcome> old = call("old");
        clock.pause(501);
        call("cancelled").cancel(false);
        call("new");

        backend.timeOut();

        assertEquals(111, code(old));
        assertEquals(List.of("b", "new"), sent());
        assertEquals(2, backend.metrics.counter("edge.hook.pending{event=rpc}").getCount());
    }

    @Test
    void aFullQueueRefusesAtOnceAndLosesNoPermit() {
        for (int i = 0; i < 2 + HookLimits.WAITING_MAX; i++) {
            assertFalse(call("x").isDone());
        }
        assertEquals(111, code(call("one too many")));

        clock.pause(1_000);
        backend.timeOut();
        backend.timeOut();
        Stream.of("a", "b", "c").forEach(this::call);

        assertEquals(List.of("a", "b"), sent());
        assertEquals(2, count("timeout"));
        assertEquals(HookLimits.WAITING_MAX + 1, count("overloaded"));
    }

    @Test
    void usersTakeTurnsAndTheHeaviestIsRefusedFirst() {
        List<CompletableFuture<HookOutcome>> eve = Stream.generate(() -> hook.call("eve", Map.of(), new byte[] {'e'}))
                .limit(2 + HookLimits.WAITING_MAX)
                .toList();

        CompletableFuture<HookOutcome> bob = hook.call("bob", Map.of(), new byte[] {'b'});
        backend.respond("{}");
        backend.respond("{}");

        assertEquals(111, code(eve.get(eve.size() - 1)));
        assertFalse(bob.isDone());
        assertEquals(List.of("e", "b"), sent());
    }

    @Test
    void oneUserLeavesHalfOfTheRequestsAndAFifthOfTheBytesToOthers() {
        FakeBackend wide = new FakeBackend(clock, "event: rpc, concurrency: 64, timeout: 1s");
        Hook shared = wide.hooks.of(Event.RPC);
        long refused = Stream.generate(() -> shared.call("eve", Map.of(), new byte[1 << 20]))
                .limit(50)
                .filter(CompletableFuture::isDone)
                .count();
        assertEquals(32, wide.open.size());
        assertEquals(5, refused);

        assertFalse(shared.call("bob", Map.of(), new byte[1 << 20]).isDone());
        assertEquals(33, wide.open.size());
    }

    @Test
    void theQueueIsLimitedInBytes() {
        Stream.of("a", "b").forEach(this::call);

        assertFalse(
                hook.call("", Map.of(), new byte[HookLimits.WAITING_BYTES_MAX]).isDone());
        assertEquals(111, code(call("c")));
    }

    @ParameterizedTest
    @ValueSource(ints = {201, 204, 302, 403, 500})
    void onlyStatus200Approves(int status) {
        CompletableFuture<HookOutcome> outcome = call("a");

        backend.respond(0, status, "{'result':{}}");

        assertEquals(100, code(outcome));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html>",
                "[]",
                "{'result':{}} {}",
                "{'result':true}",
                "{'result':{'server_tags_filter':{'key':'team'}}}",
                "{'error':'denied'}",
                "{'error':{}}",
                "{'disconnect':{'code':1000}}",
                "{'result':{'user':42}}",
                "{'result':{'expire_at':1800000000000}}",
                "{'result':{'b64data':'?'}}",
                "{'result':{'subs':{'a':{'b64info':'?'}}}}",
                "{'result':{'version':1}}",
                "{'allow':false}",
                "{'eror':{'code':403}}",
                "{'result':{'data':1,'Data':2}}",
                "{'result':{'tags':{'skein-edge-info':'x'}}}"
            })
    void anInvalidResponseIsATemporaryError(String body) {
        assertEquals(100, code(answered(body)));
        assertEquals(1, count("failed"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{}", "\uFEFF{'result':{}}", "{'result':{'info':null,'new':null},'error':null,'disconnect':null}"
            })
    void nullsCountAsLeftOut(String body) {
        HookOutcome.Approved approved =
                assertInstanceOf(HookOutcome.Approved.class, answered(body).join());

        assertTrue(approved.result().getInfo().isEmpty());
    }

    @Test
    void fieldNamesMatchInAnyCaseWhilePayloadsAndTagsKeepTheirs() {
        HookOutcome outcome =
                read(Event.PUBLISH, "{'RESULT':{'Data':{'T':1},'Key':'K','Tags':{'A':'b'},'Delta':true}}");

        HookResult result =
                assertInstanceOf(HookOutcome.Approved.class, outcome).result();
        assertEquals("{\"T\":1}", result.getData().toStringUtf8());
        assertEquals("K", result.getKey());
        assertEquals(Map.of("A", "b"), result.getTagsMap());
        assertEquals(403, code(answered("{'Error':{'Code':403,'Temporary':true}}")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "CONNECT|{'user':'a','expireAt':1}|field: expireAt",
                "CONNECT|{'user':'a','User':'b'}|user: given twice",
                "CONNECT|{'user':'a','expired':true}|field: expired",
                "CONNECT|{'subs':{'a':{'expire_at':1}}}|field: subs.expire_at",
                "CONNECT|{'subs':{'a':{'b64info':'?'}}}|b64info: malformed",
                "CONNECT|{'expire_at':1800000000000}|expire_at: 1800000000000",
                "SUBSCRIBE|{'override':{'join_leave':{'value':false}}}|field: join_leave",
                "PUBLISH|{'user':'a'}|field: user",
                "PUBLISH|{'tags':{'skein-edge-info':'x'}}|tags: a reserved name",
                "PUBLISH|{'skip_history':true,'idempotency_key':'k'}|idempotency_key: set with skip_history"
            })
    void aFieldThatCannotBeHonouredIsNamed(Event event, String result, String text) {
        String message = assertThrows(IllegalArgumentException.class, () -> read(event, "{'result':" + result + "}"))
                .getMessage();

        assertTrue(String.valueOf(message).startsWith(text), message);
    }

    @Test
    void aRefreshMayRepeatTheUser() {
        assertInstanceOf(HookOutcome.Approved.class, read(Event.REFRESH, "{'result':{'user':'a','expire_at':1}}"));
    }

    private static HookOutcome read(Event event, String body) {
        return HookResponses.read(body.replace('\'', '"').getBytes(UTF_8), event);
    }

    @Test
    void anRpcIsNeverSentTwice() {
        call("a");

        assertFalse(backend.open.get(0).request().repeatable());
    }

    @Test
    void aConfiguredStatusIsARefusal() {
        CompletableFuture<HookOutcome> first = call("a");
        CompletableFuture<HookOutcome> second = call("b");

        backend.respond(0, 401, "<html>");
        backend.respond(0, 429, "");

        assertEquals(new HookOutcome.Disconnected(new Farewell(4501, "login")), first.join());
        assertEquals(429, code(second));
    }

    @Test
    void aDisconnectWinsAndItsReasonIsCutToFitACloseFrame() {
        String body = "{'result':{},'error':{'code':400},'disconnect':{'code':4501,'reason':'" + "ü".repeat(70) + "'}}";

        assertEquals(
                new HookOutcome.Disconnected(new Farewell(4501, "ü".repeat(61))),
                answered(body).join());
    }

    private CompletableFuture<HookOutcome> answered(String body) {
        CompletableFuture<HookOutcome> outcome = call("a");
        backend.respond(body);
        return outcome;
    }

    private CompletableFuture<HookOutcome> call(String body) {
        return hook.call("", Map.of(), body.getBytes(UTF_8));
    }

    private List<String> sent() {
        return backend.open.stream().map(FakeBackend.Exchange::body).toList();
    }

    private long count(String outcome) {
        return backend.metrics
                .meter("edge.hook.calls{event=rpc,outcome=" + outcome + "}")
                .getCount();
    }

    private static int code(CompletableFuture<HookOutcome> outcome) {
        HookOutcome.Refused refused = assertInstanceOf(HookOutcome.Refused.class, outcome.getNow(null));
        assertTrue(refused.error().getTemporary());
        return refused.error().getCode();
    }
}
