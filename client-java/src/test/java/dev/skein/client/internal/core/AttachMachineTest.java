package dev.skein.client.internal.core;

import static dev.skein.proto.error.v1.Reason.REASON_HEARTBEAT_TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.Messages;
import dev.skein.proto.client.v1.NodeRoute;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.Receipts;
import dev.skein.proto.client.v1.RegionHealth;
import dev.skein.proto.client.v1.RegionRoute;
import dev.skein.proto.client.v1.RouteTable;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Welcome;
import dev.skein.wire.Errors;
import dev.skein.wire.ReceiptRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AttachMachineTest implements AttachMachine.Observer {

    private final VirtualClock clock = new VirtualClock();
    private final Random random = new Random(5);
    private final RouteBook book = new RouteBook(clock.timers, List.of("seed:1"));
    private final List<ScriptedLink> dialled = new ArrayList<>();
    private final List<String> seen = new ArrayList<>();
    private String unusable = "";
    private final SessionMachine session =
            new SessionMachine(clock.timers, random, Runnable::run, new Counters(), namespace -> {});
    private final AttachMachine machine = new AttachMachine(
            clock.timers,
            random,
            book,
            (endpoint, events) -> {
                if (endpoint.equals(unusable)) {
                    throw new IllegalArgumentException("not a target");
                }
                dialled.add(new ScriptedLink(endpoint, events));
                return last();
            },
            session,
            this);

    @Test
    void attachesToTheBestCandidate() {
        routes("us", "eu");
        machine.start();
        welcome(last(), "us");
        assertEquals(List.of("us:1"), endpoints());
        assertEquals(List.of("attached us:1"), seen);
    }

    @Test
    void triesTheNextBesideOneThatDoesNotAnswerAndTakesTheFirstWelcome() {
        routes("us", "eu");
        machine.start();
        clock.advance(Duration.ofMillis(350));
        assertEquals(List.of("us:1", "us:2"), endpoints());
        welcome(dialled.get(1), "us");
        assertEquals(List.of("attached us:2"), seen);
        assertTrue(dialled.get(0).closed);
    }

    @Test
    void aHandshakeGetsMoreTimeWhileBytesArrive() {
        machine.start();
        last().receivedBytes = 50;
        clock.advance(Duration.ofMillis(9_999));
        assertFalse(dialled.get(0).closed);
        clock.advance(Duration.ofMillis(1));
        assertTrue(dialled.get(0).closed);
    }

    @Test
    void threeSilentNodesDoNotHoldUpTheFourth() {
        routes("us", "eu");
        machine.start();
        clock.advance(Duration.ofSeconds(2));
        assertEquals(List.of("us:1", "us:2", "eu:1", "eu:2"), endpoints());
    }

    @Test
    void triesTheNextAtOnceWhenOneIsRefused() {
        routes("us");
        machine.start();
        end(last(), "refused");
        assertEquals(List.of("us:1", "us:2"), endpoints());
    }

    @Test
    void replacesALostSessionWithoutDelayAndTurnsToOtherRegionsToo() {
        routes("us", "eu", "ap");
        attachTo("us");
        hold(Duration.ofSeconds(3));
        end(last(), "reset");
        assertEquals(List.of("us:1", "us:2"), endpoints());
        clock.advance(Duration.ofMillis(350));
        assertEquals(List.of("us:1", "us:2", "eu:1"), endpoints());
        welcome(last(), "eu");
        assertEquals(List.of("attached us:1", "detached us:1", "attached eu:1"), seen);
    }

    @Test
    void triesTheNearestNodeFirstAfterAllHaveFailed() {
        routes("us", "eu");
        attachTo("us");
        hold(Duration.ofSeconds(3));
        for (int i = 0; !seen.contains("nothing reachable"); i++) {
            end(dialled.get(i), "refused");
        }
        int before = dialled.size();
        clock.advance(Duration.ofMillis(100));
        assertEquals("us:1", dialled.get(before).endpoint());
    }

    @Test
    void backsOffWhenNothingIsReachableButNeverForLong() {
        Duration longestPause = failForTenMinutes(Reason.UNAVAILABLE);
        assertTrue(longestPause.toMillis() <= 1_600, longestPause::toString);
        assertTrue(dialled.size() <= 1_000, () -> dialled.size() + " attempts");
        assertTrue(seen.contains("nothing reachable"));
    }

    @Test
    void backsOffFurtherFromNodesThatAreOverloaded() {
        failForTenMinutes(Reason.OVERLOADED);
        assertTrue(dialled.size() >= 50 && dialled.size() <= 400, () -> dialled.size() + " attempts");
    }

    /** Fails every attempt at once, and returns the longest time without one. */
    private Duration failForTenMinutes(Reason reason) {
        Duration step = Duration.ofMillis(50);
        machine.start();
        int ended = 0;
        int quiet = 0;
        int quietMax = 0;
        for (int i = 0; i < 12_000; i++) {
            clock.advance(step);
            quiet = ended < dialled.size() ? 0 : quiet + 1;
            quietMax = Math.max(quietMax, quiet);
            while (ended < dialled.size()) {
                machine.ended(dialled.get(ended++), new SkeinException(reason, "refused", false));
            }
        }
        return step.multipliedBy(quietMax);
    }

    @Test
    void doesNotHammerANodeThatEndsEachSessionAtOnce() {
        machine.start();
        for (int i = 0; i < 200; i++) {
            if (!last().closed && machine.link().isEmpty()) {
                welcome(last(), "us");
                end(last(), "go");
            }
            clock.advance(Duration.ofMillis(50));
        }
        assertTrue(dialled.size() < 30, () -> dialled.size() + " sessions in ten seconds");
    }

    @Test
    void reattachingKeepsTheOldSessionUntilTheNewOneIsWelcomed() {
        routes("us", "eu");
        attachTo("us");

        machine.reattach();
        assertEquals(List.of("us:1", "us:2"), endpoints());
        assertFalse(dialled.get(0).closed);
        welcome(last(), "us");

        assertTrue(dialled.get(0).closed);
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
        assertFalse(book.isAvoided("us:1"));
    }

    @Test
    void aLoopOfReattachingLeavesEachSessionTimeToServe() {
        attachTo("us");
        machine.reattach();
        machine.reattach();
        welcome(last(), "us");
        hold(Duration.ofMillis(1_800));
        machine.reattach();
        assertEquals(List.of("seed:1", "seed:1"), endpoints());

        hold(Duration.ofMillis(200));
        machine.reattach();
        assertEquals(3, dialled.size());
    }

    @Test
    void replacesASilentConnectionToTheOnlyNodeOnceANewOneIsWelcomed() {
        attachTo("us");
        hold(Duration.ofMillis(200));
        clock.advance(Duration.ofMillis(1_499));
        assertEquals(1, dialled.size());
        clock.advance(Duration.ofMillis(1));
        assertEquals(List.of("attached seed:1"), seen);

        welcome(dialled.get(1), "us");

        assertEquals(List.of("attached seed:1", "detached seed:1", "attached seed:1"), seen);
        assertTrue(dialled.get(0).closed);
        assertTrue(dialled.get(0).pings() >= 2);
    }

    @Test
    void delaySpikesCauseNoDisconnect() {
        attachTo("us");
        ScriptedLink link = last();
        for (int spike = 0; spike < 10; spike++) {
            hold(Duration.ofSeconds(1));
            clock.advance(Duration.ofSeconds(2));
            machine.frame(link, receivesNothing());
            machine.frame(link, pong());
        }

        assertEquals(List.of("attached seed:1"), seen);
        assertEquals(
                List.of(link), dialled.stream().filter(each -> !each.closed).toList());
    }

    @Test
    void aStandbyTakesOverLaterOnACongestedLink() {
        routes("us");
        attachTo("us");
        ScriptedLink congested = last();
        answerNextPing(congested, Duration.ofMillis(10));
        answerNextPing(congested, Duration.ofMillis(700));

        clock.advance(Duration.ofSeconds(1));
        welcome(last(), "us");
        clock.advance(Duration.ofSeconds(3));
        assertEquals(List.of("attached us:1"), seen);

        clock.advance(Duration.ofMillis(500));
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
    }

    private void answerNextPing(ScriptedLink link, Duration after) {
        long nonce = link.pings() + 1;
        while (link.pings() < nonce) {
            clock.advance(Duration.ofMillis(10));
        }
        clock.advance(after);
        machine.frame(
                link,
                ServerFrame.newBuilder()
                        .setPong(Pong.newBuilder().setNonce(nonce))
                        .build());
    }

    @Test
    void bytesOfAnIncompleteFrameCountAsHeartbeatsButAProxysPingsDoNot() {
        routes("us", "eu");
        attachTo("us");
        hold(Duration.ofMillis(200));
        ScriptedLink link = last();
        for (int i = 0; i < 600; i++) {
            link.receivedBytes += 1_250;
            clock.advance(Duration.ofMillis(100));
        }
        assertEquals(List.of("us:1"), endpoints());

        for (int i = 0; i < 13; i++) {
            link.receivedBytes += 17;
            clock.advance(Duration.ofMillis(100));
        }
        assertEquals(List.of("us:1", "us:2"), endpoints());
    }

    @Test
    void leavesANodeThatSendsMessagesButReceivesNothing() {
        routes("us");
        attachTo("us");
        ScriptedLink deaf = last();

        machine.frame(deaf, receivesNothing());
        machine.frame(
                deaf,
                ServerFrame.newBuilder()
                        .setMessages(Messages.getDefaultInstance())
                        .build());
        welcome(last(), "us");

        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
    }

    @Test
    void leavesAnIsolatedNodeOnlyForOneThatIsNot() {
        routes("us", "eu");
        ServerFrame.Builder isolated = welcomeFrame("us", "cluster").toBuilder();
        isolated.getWelcomeBuilder().setIsolated(true);
        machine.start();
        machine.frame(last(), isolated.build());
        clock.advance(Duration.ofMillis(1));

        machine.frame(last(), isolated.build());
        welcome(last(), "eu");

        assertEquals(List.of("attached us:1", "failed us:2 NO_LEADER", "attached eu:1"), seen);
    }

    private static ServerFrame receivesNothing() {
        return ServerFrame.newBuilder()
                .setGoAway(GoAway.newBuilder().setReason(Errors.of(REASON_HEARTBEAT_TIMEOUT, "silent")))
                .build();
    }

    @Test
    void hasAStandbyReadyWhenANodeThatReceivesNothingEndsTheSession() {
        routes("us");
        attachTo("us");
        hold(Duration.ofSeconds(3));
        ScriptedLink deaf = last();
        for (int i = 0; i < 2; i++) {
            clock.advance(Duration.ofMillis(500));
            machine.frame(deaf, serversHeartbeat());
        }
        welcome(dialled.get(1), "us");
        clock.advance(Duration.ofMillis(500));
        machine.frame(deaf, serversHeartbeat());
        assertEquals(List.of("attached us:1"), seen);

        end(deaf, "heartbeat timeout");
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
    }

    @Test
    void needsNoStandbyWhileTheNodeAnswersThePingsAfterItsHeartbeats() {
        routes("us");
        attachTo("us");
        for (int i = 0; i < 10; i++) {
            clock.advance(Duration.ofMillis(400));
            machine.frame(last(), serversHeartbeat());
            assertEquals(i + 1, last().pings());
            machine.frame(last(), pong());
        }
        assertEquals(1, dialled.size());
    }

    @Test
    void anIdleSessionPingsOncePerInterval() {
        attachTo("us");
        hold(Duration.ofSeconds(10));
        assertEquals(20, dialled.get(0).pings());
    }

    @Test
    void keepsASlowNodeThatRespondsBeforeTheStandbyIsWelcomed() {
        ScriptedLink standby = dialledStandby();
        clock.advance(Duration.ofSeconds(3));
        hold(Duration.ofSeconds(20));
        assertEquals(List.of("attached us:1"), seen);
        assertTrue(standby.closed);

        clock.advance(Duration.ofMillis(1_000));
        ScriptedLink next = last();
        welcome(next, "us");
        clock.advance(Duration.ofMillis(500));
        assertEquals(List.of("attached us:1", "detached us:1", "attached " + next.endpoint()), seen);
    }

    @Test
    void waitsForAStandbyForAboutThirtySeconds() {
        dialledStandby();
        clock.advance(Duration.ofMillis(30_499));
        assertFalse(seen.contains("detached us:1"), seen::toString);
        clock.advance(Duration.ofMillis(1));
        assertTrue(seen.contains("detached us:1"), seen::toString);
    }

    @Test
    void keepsASilentStreamAndTriesAgainWhenEveryStandbyHasFailed() {
        dialledStandby();
        clock.advance(Duration.ofMillis(600));
        for (int i = 1; i < dialled.size(); i++) {
            end(dialled.get(i), "refused");
        }
        assertFalse(dialled.get(0).closed);

        clock.advance(Duration.ofMillis(100));
        welcome(last(), "us");

        assertTrue(dialled.get(0).closed);
        assertEquals("attached us:2", seen.get(seen.size() - 1));
    }

    @Test
    void waitsLongerForTheFirstFrameAfterWelcome() {
        routes("us", "eu");
        attachTo("us");
        clock.advance(Duration.ofMillis(4_400));
        assertEquals(List.of("us:1"), endpoints());
        clock.advance(Duration.ofMillis(100));
        welcome(last(), "us");
        assertEquals(List.of("attached us:1"), seen);
        clock.advance(Duration.ofMillis(500));
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
    }

    @Test
    void aStandbyTakesOverAtTheMomentOfTheHeartbeatTimeout() {
        ScriptedLink standby = welcomedStandby();
        machine.frame(standby, pong());
        clock.advance(Duration.ofMillis(499));
        assertEquals(List.of("attached us:1"), seen);
        clock.advance(Duration.ofMillis(1));
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
        assertEquals(List.of("us:1", "us:2"), endpoints());
        assertFalse(standby.closed);
    }

    @Test
    void aStandbyIsClosedWhenTheNodeRespondsAfterAll() {
        ScriptedLink standby = welcomedStandby();
        hold(Duration.ofSeconds(20));
        assertTrue(standby.closed);
        assertEquals(List.of("attached us:1"), seen);
        assertEquals(List.of("us:1", "us:2"), endpoints());
    }

    @Test
    void anUnansweredPublishGetsItsReceiptThroughAStandbyWithoutADisconnect() {
        PublishResult.Single result = publishAtHome();
        clock.advance(Duration.ofMillis(750));
        ScriptedLink standby = dialled.get(1);
        welcome(standby, "us");
        ReceiptRuns runs = new ReceiptRuns(1);
        runs.add(7, 7, 5, false);
        Receipts.Builder receipts = Receipts.newBuilder()
                .setRequestId(standby.takePublishes().get(0).getRequestId())
                .addAllRuns(runs.build());
        machine.frame(standby, ServerFrame.newBuilder().setReceipts(receipts).build());
        hold(Duration.ofSeconds(5));

        assertEquals(7, result.getNow(null).serial());
        assertEquals(List.of("attached us:1"), seen);
        assertTrue(standby.closed);
    }

    @Test
    void aNodeThatAnswersPingsDuringAnElectionNeedsNoStandby() {
        PublishResult.Single result = publishAtHome();
        for (int i = 0; i < 50; i++) {
            long pings = last().pings();
            clock.advance(Duration.ofMillis(100));
            if (last().pings() > pings) {
                machine.frame(last(), pong());
            }
        }

        assertFalse(result.isDone());
        assertEquals(List.of("us:1"), endpoints());
    }

    private PublishResult.Single publishAtHome() {
        routes("us");
        attachTo("us");
        hold(Duration.ofMillis(200));
        session.namespaceDescribed("default", 1);
        PublishResult.Single result = new PublishResult.Single();
        session.publish(new PendingPublish(
                Channel.parse("room"),
                EncodedMessages.of(OutgoingMessage.of("m")),
                PublishOptions.defaults(),
                clock.nanoTime() + Duration.ofSeconds(30).toNanos(),
                result));
        return result;
    }

    @Test
    void aStandbyThatFailsIsReplaced() {
        end(welcomedStandby(), "reset");
        welcome(last(), "eu");
        clock.advance(Duration.ofMillis(500));
        assertEquals(List.of("attached us:1", "failed us:2 UNAVAILABLE", "detached us:1", "attached eu:1"), seen);
    }

    @Test
    void aStandbyThatIsWelcomedAfterTheTimeoutIsUsedAtOnce() {
        ScriptedLink standby = dialledStandby();
        clock.advance(Duration.ofMillis(600));
        welcome(standby, "us");
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
    }

    /** Attaches to us:1, which then misses two heartbeats. */
    private ScriptedLink dialledStandby() {
        routes("us", "eu");
        attachTo("us");
        hold(Duration.ofMillis(200));
        clock.advance(Duration.ofMillis(999));
        assertEquals(List.of("us:1"), endpoints());
        clock.advance(Duration.ofMillis(1));
        return last();
    }

    private ScriptedLink welcomedStandby() {
        ScriptedLink standby = dialledStandby();
        welcome(standby, "us");
        return standby;
    }

    @Test
    void doesNotBlameTheServerForItsOwnStandstill() {
        routes("us", "eu");
        attachTo("us");
        clock.stall(Duration.ofSeconds(3));
        machine.frame(dialled.get(0), pong());
        clock.advance(Duration.ofMillis(500));
        assertEquals(List.of("attached us:1"), seen);
    }

    @Test
    void leavesADrainingNodeOnlyWhenTheNextHasWelcomedIt() {
        routes("us", "eu");
        attachTo("us");
        ScriptedLink old = last();
        machine.frame(
                old,
                ServerFrame.newBuilder()
                        .setGoAway(GoAway.newBuilder().setSlotMs(40))
                        .build());
        assertEquals(1, dialled.size());
        clock.advance(Duration.ofMillis(50));
        assertEquals("us:2", last().endpoint());
        assertFalse(old.closed);
        welcome(last(), "us");
        assertTrue(old.closed);
        assertEquals(List.of("attached us:1", "attached us:2"), seen);
    }

    @Test
    void goesWhereAFullNodeSaysThereIsRoomButNotToAndFro() {
        machine.start();
        sendOn(last(), "other:1, seed:1,full:1");
        assertEquals(List.of("seed:1", "other:1"), endpoints());
        sendOn(last(), "seed:1,other:1");
        assertEquals(List.of("seed:1", "other:1", "full:1"), endpoints());
        welcome(last(), "us");
        assertEquals("attached full:1", seen.get(seen.size() - 1));
    }

    @Test
    void aStreamThatStillServesDeliversUntilTheNextHasCaughtUp() {
        List<Long> serials = new ArrayList<>();
        ScriptedLink old = beginHandover(serials);
        deliver(old, 1);
        deliver(old, 2);
        assertEquals(List.of(1L, 2L), serials);
        subscribed(last());
        deliver(last(), 1);
        deliver(last(), 2);
        deliver(last(), 3);
        deliver(old, 3);
        assertFalse(old.closed);

        machine.frame(
                last(),
                ServerFrame.newBuilder()
                        .setCaughtUp(dev.skein.proto.client.v1.CaughtUp.newBuilder()
                                .setSubscriptionId(last().lastSubscribe().getSubscriptionId()))
                        .build());
        deliver(old, 4);

        assertTrue(old.closed);
        assertEquals(List.of(1L, 2L, 3L), serials);
    }

    @Test
    void aHandoverEndsAlthoughASubscriptionNeverCatchesUp() {
        ScriptedLink old = beginHandover(new ArrayList<>());
        hold(Duration.ofSeconds(4));
        assertTrue(old.closed);
        assertFalse(last().closed);
    }

    @Test
    void theOldStreamMayEndDuringAHandover() {
        end(beginHandover(new ArrayList<>()), "stopped");
        assertEquals(List.of("attached us:1", "attached us:2"), seen);
    }

    @Test
    void losingTheNewStreamAlsoClosesTheOldOne() {
        ScriptedLink old = beginHandover(new ArrayList<>());
        end(last(), "crashed");
        assertTrue(old.closed);
    }

    /** Returns the old stream. */
    private ScriptedLink beginHandover(List<Long> serials) {
        routes("us", "eu");
        attachTo("us");
        ScriptedLink old = last();
        session.subscribe(new SubscriptionState(
                Channel.parse("room"),
                SubscribeOptions.fromSerial(1),
                new Counters(),
                position -> {},
                events -> events.stream()
                        .filter(Message.class::isInstance)
                        .forEach(event -> serials.add(((Message) event).serial()))));
        subscribed(old);
        machine.frame(
                old,
                ServerFrame.newBuilder()
                        .setGoAway(GoAway.newBuilder().setStillServes(true))
                        .build());
        clock.advance(Duration.ofMillis(1));
        welcome(last(), "us");
        assertFalse(old.closed);
        return old;
    }

    private void subscribed(ScriptedLink link) {
        ServerFrame.Builder frame = ServerFrame.newBuilder();
        frame.getSubscribedBuilder()
                .setSubscriptionId(link.lastSubscribe().getSubscriptionId())
                .getPositionBuilder()
                .setEpoch(7);
        machine.frame(link, frame.build());
    }

    private void deliver(ScriptedLink link, long serial) {
        ServerFrame.Builder frame = ServerFrame.newBuilder();
        frame.getMessagesBuilder()
                .setSubscriptionId(link.lastSubscribe().getSubscriptionId())
                .setEpoch(7)
                .addMessagesBuilder()
                .setSerial(serial);
        machine.frame(link, frame.build());
    }

    private void sendOn(ScriptedLink link, String endpoints) {
        Map<String, String> metadata = Map.of("endpoints", endpoints);
        machine.ended(link, new SkeinException(Reason.OVERLOADED, "full", RetryAdvice.SAFE, metadata));
    }

    @Test
    void keepsTheMoveUnderWayWhenTheOldSessionEndsMeanwhile() {
        routes("us", "eu");
        attachTo("us");
        ScriptedLink old = last();
        machine.frame(
                old,
                ServerFrame.newBuilder().setGoAway(GoAway.getDefaultInstance()).build());
        clock.advance(Duration.ofMillis(1));
        ScriptedLink next = last();
        end(old, "stopped");
        welcome(next, "us");
        assertEquals(List.of("attached us:1", "detached us:1", "attached us:2"), seen);
    }

    @Test
    void doesNotWaitForAMoveThatGoesNowhereWhenItsNodeIsLost() {
        routes("us", "eu");
        attachTo("eu");
        hold(Duration.ofSeconds(15));
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(4));
        end(dialled.get(0), "stopped");
        assertEquals("eu:1", last().endpoint());
    }

    @Test
    void triesTheNextWhenOneCannotBeDialled() {
        routes("us");
        unusable = "us:1";
        machine.start();
        assertEquals(List.of("us:2"), endpoints());
    }

    @Test
    void remembersNodesThatALaterTableLeavesOut() {
        routes("us", "eu");
        routes("us");
        assertEquals(List.of("us:1", "us:2", "seed:1", "eu:1", "eu:2"), book.candidates(null));
    }

    @Test
    void movesToABetterRegionAfterSettling() {
        routes("us", "eu");
        attachTo("eu");
        hold(Duration.ofSeconds(15));
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(4));
        welcome(dialled.get(1), "us");
        assertEquals(1, dialled.get(1).pings());
        machine.frame(dialled.get(1), pong());
        assertEquals("us", machine.welcome().orElseThrow().getRegion());
        assertTrue(dialled.get(0).closed);
    }

    @Test
    void leavesARegionThatIsCutOffJustAfterTheMoveAsSoonAsAnyOther() {
        welcomedInABetterRegion();
        machine.frame(dialled.get(1), pong());

        clock.advance(Duration.ofMillis(1_600));
        assertTrue(dialled.size() > 2, "it must have opened a standby by now");
        welcome(last(), "eu");

        assertEquals("eu", machine.welcome().orElseThrow().getRegion());
    }

    @Test
    void putsOffAMoveWhileTheBetterRegionIsSlow() {
        welcomedInABetterRegion();
        hold(Duration.ofMillis(400));
        assertTrue(dialled.get(1).closed);
        assertEquals(1, seen.size());
        assertEquals("eu", machine.welcome().orElseThrow().getRegion());

        hold(Duration.ofSeconds(13));
        welcome(last(), "us");
        machine.frame(last(), pong());
        assertEquals("us", machine.welcome().orElseThrow().getRegion());
    }

    @Test
    void takesASlowNodeWhenItsOwnAsksItToLeaveMeanwhile() {
        welcomedInABetterRegion();
        machine.frame(
                dialled.get(0),
                ServerFrame.newBuilder().setGoAway(GoAway.getDefaultInstance()).build());
        hold(Duration.ofMillis(400));
        assertEquals("us", machine.welcome().orElseThrow().getRegion());
    }

    @Test
    void takesASlowNodeWhenItsOwnIsLostMeanwhile() {
        welcomedInABetterRegion();
        end(dialled.get(0), "stopped");
        clock.advance(Duration.ofMillis(250));
        assertEquals("us", machine.welcome().orElseThrow().getRegion());
    }

    @Test
    void leavesAnUnhealthyRegionWithoutAPing() {
        routes("us", "eu");
        attachTo("eu");
        hold(Duration.ofSeconds(15));
        routes("us");
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(4));
        welcome(dialled.get(1), "us");
        assertEquals("us", machine.welcome().orElseThrow().getRegion());
    }

    /** A node of the better region has sent Welcome, and has not answered its ping. */
    private void welcomedInABetterRegion() {
        routes("us", "eu");
        attachTo("eu");
        hold(Duration.ofSeconds(15));
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(4));
        welcome(dialled.get(1), "us");
    }

    @Test
    void staysInARegionThatIsOverloadedUntilItIsToldToGo() {
        routes("us", "eu");
        attachTo("us");
        hold(Duration.ofSeconds(30));
        RouteTable.Builder table = book.table().orElseThrow().toBuilder();
        table.getRegionsBuilder(0).setHealth(RegionHealth.REGION_HEALTH_OVERLOADED);
        book.update(table.build());
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(15));
        assertEquals(List.of("us:1"), endpoints());
    }

    @Test
    void movesToABetterRegionLaterWhenItHasOnlyJustAttached() {
        routes("us", "eu");
        attachTo("eu");
        hold(Duration.ofSeconds(2));
        machine.routesChanged(Duration.ZERO);
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(7));
        assertEquals(1, dialled.size());
        hold(Duration.ofSeconds(5));
        assertTrue(dialled.size() > 1, "it must have moved by now");
        assertEquals("us:2", dialled.get(1).endpoint());
    }

    @Test
    void triesAMoveInVainAgain() {
        routes("us", "eu");
        attachTo("eu");
        hold(Duration.ofSeconds(15));
        machine.routesChanged(Duration.ZERO);
        hold(Duration.ofSeconds(4));
        end(dialled.get(1), "refused");
        end(last(), "refused");
        int before = dialled.size();
        hold(Duration.ofSeconds(9));
        assertEquals(before, dialled.size());
        hold(Duration.ofSeconds(5));
        assertTrue(dialled.size() > before, "it must have tried again by now");
        welcome(last(), "us");
        machine.frame(last(), pong());
        assertEquals("us", machine.welcome().orElseThrow().getRegion());
    }

    @Test
    void staysWhereItIsUnlessAnotherRegionIsClearlyNearer() {
        routes("us", "eu");
        book.measured(Map.of("us", 50_000L, "eu", 65_000L));
        assertEquals("eu", book.bestRegion("eu").orElseThrow());
        book.measured(Map.of("us", 50_000L, "eu", 75_000L));
        assertEquals("us", book.bestRegion("eu").orElseThrow());
        book.measured(Map.of("us", 250_000L, "eu", 290_000L));
        assertEquals("eu", book.bestRegion("eu").orElseThrow());
        assertEquals("us", book.bestRegion("gone").orElseThrow());
    }

    @Test
    void refusesANodeOfAnotherCluster() {
        routes("us");
        attachTo("us");
        end(last(), "reset");
        clock.advance(Duration.ofSeconds(1));
        ScriptedLink other = last();
        machine.frame(other, welcomeFrame("us", "another cluster"));
        assertTrue(other.closed);
        assertTrue(seen.contains("failed " + other.endpoint() + " CLUSTER_MISMATCH"), seen::toString);
    }

    @Test
    void refusesASessionInAnotherUsersName() {
        machine.start();
        for (String user : List.of("ann", "ann", "carl")) {
            ScriptedLink link = last();
            ServerFrame.Builder welcome = welcomeFrame("us", "cluster").toBuilder();
            welcome.getWelcomeBuilder().setUser(user);
            machine.frame(link, welcome.build());
            assertEquals(user.equals("carl"), link.closed, user);
            end(link, "reset");
            clock.advance(Duration.ofSeconds(1));
        }
        assertTrue(seen.toString().contains("UNAUTHENTICATED"), seen::toString);
    }

    @Test
    void refusesAServerThatDoesNotSayWelcomeFirst() {
        machine.start();
        ScriptedLink link = last();
        machine.frame(link, pong());
        assertTrue(link.closed);
        assertEquals("failed seed:1 PROTOCOL_VIOLATION", seen.get(0));
    }

    @Test
    void returnsToTheLoadBalancerWithoutWaitingForEveryNodeBehindIt() {
        attachTo("us");
        routes("us", "eu");
        hold(Duration.ofSeconds(3));
        end(last(), "reset");
        clock.advance(Duration.ofMillis(350));
        assertEquals(List.of("seed:1", "us:1", "seed:1"), endpoints());

        welcome(dialled.get(1), "us");
        assertEquals(List.of("us:1", "us:2", "eu:1", "eu:2", "seed:1"), book.candidates(null));
    }

    @Test
    void triesFailedNodesLast() {
        routes("us", "eu");
        book.failed("us:1");
        assertEquals(List.of("us:2", "eu:1", "eu:2", "seed:1", "us:1"), book.candidates(null));
        clock.advance(Duration.ofSeconds(11));
        assertEquals("us:1", book.candidates(null).get(0));
    }

    @Test
    void ordersHealthyRegionsByItsOwnMeasurements() {
        routes("us", "eu");
        book.measured(Map.of("us", 90_000L, "eu", 2_000L));
        assertEquals("eu", book.bestRegion().orElseThrow());
    }

    @Override
    public void attached(SessionLink link, Welcome welcome) {
        seen.add("attached " + link.endpoint());
    }

    @Override
    public void detached(SessionLink link, Welcome welcome, SkeinException cause) {
        seen.add("detached " + link.endpoint());
    }

    @Override
    public void failed(String endpoint, SkeinException cause) {
        seen.add("failed " + endpoint + " " + cause.reason());
    }

    @Override
    public void nothingReachable() {
        seen.add("nothing reachable");
    }

    private void attachTo(String region) {
        machine.start();
        welcome(last(), region);
    }

    /** Time passes, and the attached node answers pings. */
    private void hold(Duration time) {
        for (long left = time.toMillis(); left > 0; left -= 200) {
            clock.advance(Duration.ofMillis(200));
            machine.link().ifPresent(link -> machine.frame(link, pong()));
        }
    }

    private void welcome(ScriptedLink link, String region) {
        machine.frame(link, welcomeFrame(region, "cluster"));
    }

    private static ServerFrame welcomeFrame(String region, String cluster) {
        return ServerFrame.newBuilder()
                .setWelcome(Welcome.newBuilder()
                        .setClusterId(cluster)
                        .setNode(region + "-a")
                        .setRegion(region)
                        .setHeartbeatMs(500))
                .build();
    }

    private static ServerFrame pong() {
        return ServerFrame.newBuilder().setPong(Pong.newBuilder().setNonce(1)).build();
    }

    private static ServerFrame serversHeartbeat() {
        return ServerFrame.newBuilder().setPong(Pong.getDefaultInstance()).build();
    }

    private void end(ScriptedLink link, String text) {
        machine.ended(link, new SkeinException(Reason.UNAVAILABLE, text, false));
    }

    private ScriptedLink last() {
        return dialled.get(dialled.size() - 1);
    }

    private List<String> endpoints() {
        return dialled.stream().map(ScriptedLink::endpoint).toList();
    }

    /** Two nodes in each region. */
    private void routes(String... regions) {
        RouteTable.Builder table = RouteTable.newBuilder();
        for (String region : regions) {
            table.addRegions(RegionRoute.newBuilder()
                    .setRegion(region)
                    .setHealth(RegionHealth.REGION_HEALTH_HEALTHY)
                    .addNodes(NodeRoute.newBuilder().setNode(region + "-a").setEndpoint(region + ":1"))
                    .addNodes(NodeRoute.newBuilder().setNode(region + "-b").setEndpoint(region + ":2")));
        }
        book.update(table.build());
    }
}
