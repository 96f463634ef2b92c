package dev.skein.systemtests.edge;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import dev.skein.core.testing.Eventually;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** Types numbered messages into the example chat on its own thread, edits some, and reacts to the other user's. */
final class ChatWriter implements AutoCloseable {
    private static final Pattern NUMBERED = Pattern.compile("(\\d+) (\\w+) m(\\d+).*");

    private final Page page;
    private final String user;
    private final Set<String> handled = new HashSet<>();
    private final AtomicInteger written = new AtomicInteger();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> steps;
    private boolean writing = true;

    ChatWriter(Page page, String user) {
        this.page = page;
        this.user = user;
        steps = thread.scheduleWithFixedDelay(this::step, 0, 250, MILLISECONDS);
    }

    int written() {
        return written.get();
    }

    /** Returns what the user's messages will become. Edits and reactions continue. */
    List<String> stopWriting() {
        Futures.getUnchecked(thread.submit(() -> writing = false));
        return IntStream.range(0, written())
                .mapToObj(i -> "m" + i + (i % 3 == 0 ? " edited" : "") + (i % 2 == 0 ? " 👍 1" : ""))
                .toList();
    }

    private void step() {
        if (writing) {
            page.type("m" + written.getAndIncrement() + "\n");
        }
        for (JsonNode line : page.evaluate("transcript()")) {
            Matcher message = NUMBERED.matcher(line.asString());
            if (message.matches() && handled.add(message.group(1))) {
                boolean own = message.group(2).equals(user);
                int number = Integer.parseInt(message.group(3));
                String row = "li[value='" + message.group(1) + "']";
                if (own && number % 3 == 0) {
                    page.arrowUpTo(row).tabTo(".edit").press("Enter").type(" edited\n");
                } else if (!own && number % 2 == 0) {
                    page.arrowUpTo(row).tabTo(".react").press("Enter", "Escape");
                }
            }
        }
    }

    /** Throws what made a step fail. */
    @Override
    public void close() {
        boolean failed = !steps.cancel(false);
        MoreExecutors.shutdownAndAwaitTermination(thread, Eventually.TIMEOUT);
        if (failed) {
            Futures.getUnchecked(steps);
        }
    }
}
