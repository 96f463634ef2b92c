package dev.skein.server.runtime.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrometheusTextTest {

    private final MetricRegistry registry = new BucketedRegistry();

    @Test
    void aFamilyHasOneHelpAndOneTypeHoweverManyLabelsItHas() {
        registry.registerGauge("shard.term{shard=default/1}", () -> 2);
        registry.registerGauge("shard.term{shard=default/0}", () -> 4);

        assertEquals("""
                # HELP skein_shard_term Raft term of the local replica.
                # TYPE skein_shard_term gauge
                skein_shard_term{shard="default/0"} 4.0
                skein_shard_term{shard="default/1"} 2.0
                """, page());
    }

    @Test
    void aMeterIsACounterAndACounterIsAGauge() {
        registry.meter("publish.messages").mark(3);
        registry.counter("disk.stalls").inc();

        assertContains("# TYPE skein_publish_messages_total counter\nskein_publish_messages_total 3.0");
        assertContains("# TYPE skein_disk_stalls gauge\nskein_disk_stalls 1.0");
    }

    @Test
    void aTimerIsASummaryAndAHistogramInSeconds() {
        registry.timer("publish.ack").update(250, TimeUnit.MILLISECONDS);
        registry.timer("publish.ack").update(60, TimeUnit.SECONDS);

        assertContains("# TYPE skein_publish_ack_seconds summary");
        assertContains("skein_publish_ack_seconds{quantile=\"0.999\"} 60.0");
        assertContains("skein_publish_ack_seconds_count 2");
        assertContains("skein_publish_ack_seconds_sum 60.25");
        assertContains("# TYPE skein_publish_ack_duration_seconds histogram");
        assertContains("skein_publish_ack_duration_seconds_bucket{le=\"0.1\"} 0");
        assertContains("skein_publish_ack_duration_seconds_bucket{le=\"0.25\"} 1");
        assertContains("skein_publish_ack_duration_seconds_bucket{le=\"30.0\"} 1");
        assertContains("skein_publish_ack_duration_seconds_bucket{le=\"+Inf\"} 2");
        assertContains("skein_publish_ack_duration_seconds_sum 60.25");
    }

    @Test
    void aHistogramKeepsItsUnit() {
        registry.histogram("nodelog.writes-per-fsync").update(7);

        assertContains("skein_nodelog_writes_per_fsync{quantile=\"0.5\"} 7.0");
        assertContains("skein_nodelog_writes_per_fsync_count 1");
        assertContains("skein_nodelog_writes_per_fsync_distribution_bucket{le=\"8.0\"} 1");
    }

    @Test
    void escapesLabelValues() {
        registry.registerGauge("odd{path=a\\b\"c\nd}", () -> 1);

        assertContains("skein_odd{path=\"a\\\\b\\\"c\\nd\"} 1.0");
    }

    @ParameterizedTest
    @CsvSource({
        "'link.queueBytes{peer=us-b}','skein_link_queue_bytes{peer=\"us-b\"}'",
        "'router.rtt.micros{from=us,to=ap}','skein_router_rtt_micros{from=\"us\",to=\"ap\"}'",
        "jvm.memory.pools.Tenured-Gen.used,skein_jvm_memory_pools_tenured_gen_used",
    })
    void namesAndLabelsAreWrittenAsTheFormatWantsThem(String dotted, String sample) {
        registry.registerGauge(dotted, () -> 1);

        assertTrue(page().contains("\n" + sample + " 1.0\n"), page());
    }

    @Test
    void writesNumbersAsTheFormatWantsThem() {
        registry.registerGauge("a", () -> Double.NaN);
        registry.registerGauge("b", () -> Double.POSITIVE_INFINITY);
        registry.registerGauge("c", () -> 1.5);
        registry.registerGauge("d", () -> true);
        registry.registerGauge("e", () -> 1e300);

        String page = page();

        assertTrue(page.contains("skein_a NaN\n"));
        assertTrue(page.contains("skein_b +Inf\n"));
        assertTrue(page.contains("skein_c 1.5\n"));
        assertTrue(page.contains("skein_d 1.0\n"));
        assertTrue(page.contains("skein_e 1.0E300\n"));
    }

    @Test
    void leavesOutWhatIsNoNumberAndWhatFails() {
        registry.registerGauge("text", () -> "hello");
        registry.registerGauge("broken", () -> {
            throw new IllegalStateException("closed");
        });

        assertEquals("", page());
    }

    @Test
    void neverWritesOneFamilyWithTwoTypes() {
        registry.registerGauge("publish.messages_total", () -> 1);
        registry.meter("publish.messages").mark(5);

        String page = page();

        assertEquals(page.indexOf("# TYPE"), page.lastIndexOf("# TYPE"), page);
        assertEquals(3, page.lines().count(), page);
    }

    @Test
    void everyLineIsAHeadOrASample() {
        registry.registerGauge("weird name-with.all{kinds=of, things=in it}.tail", () -> 3);
        registry.meter("m").mark();
        registry.timer("t").update(1, TimeUnit.SECONDS);

        for (String line : page().split("\n")) {
            assertTrue(
                    line.matches("# (HELP|TYPE) [a-z0-9_]+ .+|[a-z0-9_]+(\\{([a-z0-9_]+=\"[^\"]*\",?)+})? \\S+"), line);
        }
    }

    @Test
    void everyMetricOfTheOperatorsGuideHasAHelpText() throws IOException {
        String names = Files.readString(Path.of("../docs/operating.md"));

        assertEquals(
                List.of(),
                Pattern.compile("skein_\\w*[a-z]\\b")
                        .matcher(names)
                        .results()
                        .map(MatchResult::group)
                        .filter(name -> MetricHelp.of(name).equals(MetricHelp.MISSING))
                        .map(name -> name.replaceAll("_(count|sum|bucket)$|_duration|_distribution", ""))
                        .filter(name -> MetricHelp.of(name).equals(MetricHelp.MISSING))
                        .toList());
    }

    private void assertContains(String lines) {
        assertTrue(("\n" + page()).contains("\n" + lines + "\n"), this::page);
    }

    private String page() {
        return new PrometheusText(registry).write();
    }
}
