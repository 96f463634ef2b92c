package dev.skein.server.gateway.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.ChannelSummary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelSearchTest {

    /** UTF-16 puts the last two in the opposite order to UTF-8. */
    private static final List<String> LETTERS = List.of("a", "b", "B", "c", ".", "\uFF21", "\uD83D\uDE00");

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 24, 1_024})
    void thePagesHoldEveryMatchOnceAndInByteOrder(int shardCount) {
        Random random = new Random(shardCount);
        NavigableSet<String> names = new TreeSet<>(ChannelSearch.BYTE_ORDER);
        while (names.size() < 2_500) {
            StringBuilder name = new StringBuilder("chat:");
            random.ints(1 + random.nextInt(6), 0, LETTERS.size()).forEach(i -> name.append(LETTERS.get(i)));
            names.add(name.toString());
        }
        FakeShards shards = new FakeShards(shardCount, names);

        assertEquals(List.copyOf(names), shards.all(""));
        assertEquals(matching(names, name -> name.startsWith("chat:b")), shards.all("b*"));
        assertEquals(matching(names, name -> name.startsWith("chat:a.")), shards.all("chat:a.*"));
        assertEquals(matching(names, name -> name.matches("chat:.*[bB]c.*")), shards.all("BC"));
        assertEquals(List.of(), shards.all("chat"));
    }

    @Test
    void theMatchesOfASmallShardDoNotOvertakeThoseOfALargeOne() {
        FakeShards shards = new FakeShards(2, List.of());
        shards.names.get(0).addAll(rooms(3_000));
        IntStream.range(0, 60).forEach(i -> shards.names.get(1).add("chat:z99." + i));
        List<String> names = shards.names.stream().flatMap(Collection::stream).toList();

        assertEquals(matching(names, name -> name.contains("99")), shards.all("99"));
    }

    @Test
    void aListThatEndsWithAFullPageHasNoNextPage() {
        FakeShards shards = new FakeShards(3, rooms(ChannelSearch.PAGE_CHANNELS));

        ChannelSearch.Page page = shards.page("", "");

        assertEquals(ChannelSearch.PAGE_CHANNELS, page.channels().size());
        assertNull(page.next());
    }

    @Test
    void aSearchForARareNameIsSplitIntoBoundedRequests() {
        List<String> names = rooms(2 * ChannelSearch.EXAMINED_MAX);
        names.add("chat:zebra");
        FakeShards shards = new FakeShards(4, names);

        ChannelSearch.Page first = shards.page("zebra", "");

        assertEquals(List.of(), first.channels());
        assertNotNull(first.next());
        assertTrue(shards.examined < 1.1 * ChannelSearch.EXAMINED_MAX, "examined " + shards.examined);
        assertEquals(List.of("chat:zebra"), shards.all("zebra"));
    }

    @Test
    void aShardThatDoesNotRespondIsReportedAndTheOthersAreListed() {
        FakeShards shards = new FakeShards(3, rooms(30));
        shards.down = 1;

        ChannelSearch.Page page = shards.page("", "");

        assertEquals(List.of(1), page.unavailable());
        assertEquals(30 - shards.names.get(1).size(), page.channels().size());
    }

    private static List<String> rooms(int count) {
        return new ArrayList<>(
                IntStream.range(0, count).mapToObj(i -> "chat:room." + i).toList());
    }

    private static List<String> matching(Collection<String> names, Predicate<String> matches) {
        return names.stream().filter(matches).toList();
    }

    /** Responds at once to some reads, and later, in reverse order, to the others. */
    private static final class FakeShards implements ChannelSearch.Shards {

        private final List<NavigableSet<String>> names;
        private final Deque<Runnable> pending = new ArrayDeque<>();
        private int down = -1;
        private int examined;

        FakeShards(int count, Collection<String> all) {
            names = Stream.<NavigableSet<String>>generate(() -> new TreeSet<>(ChannelSearch.BYTE_ORDER))
                    .limit(count)
                    .toList();
            all.forEach(name -> names.get(Math.floorMod(name.hashCode(), count)).add(name));
        }

        @Override
        public CompletableFuture<Optional<List<ChannelSummary>>> read(
                int shard, String prefix, String after, int limit) {
            List<ChannelSummary> batch =
                    names.get(shard).tailSet(after.isEmpty() ? prefix : after, after.isEmpty()).stream()
                            .takeWhile(name -> name.startsWith(prefix))
                            .limit(limit)
                            .map(name ->
                                    ChannelSummary.newBuilder().setChannel(name).build())
                            .toList();
            examined += batch.size();
            Optional<List<ChannelSummary>> response = shard == down ? Optional.empty() : Optional.of(batch);
            return new CompletableFuture<Optional<List<ChannelSummary>>>()
                    .completeAsync(() -> response, shard % 2 == 0 ? pending::push : Runnable::run);
        }

        ChannelSearch.Page page(String search, String after) {
            CompletableFuture<ChannelSearch.Page> page =
                    new ChannelSearch(this, "chat", names.size(), search).page(after);
            while (!pending.isEmpty()) {
                pending.pop().run();
            }
            assertTrue(page.isDone());
            return page.join();
        }

        List<String> all(String search) {
            List<String> found = new ArrayList<>();
            for (String after = ""; after != null; ) {
                ChannelSearch.Page page = page(search, after);
                assertTrue(page.channels().size() <= ChannelSearch.PAGE_CHANNELS);
                page.channels().forEach(channel -> found.add(channel.getChannel()));
                after = page.next();
            }
            return found;
        }
    }
}
