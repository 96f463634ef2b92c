/**
 * What is measured, as Prometheus text and by JMX. Parts register Dropwizard metrics; nothing else knows about Prometheus.
 *
 * <p>Names: {@code area.thing.what}, lower case with underscores inside a word, unit last ({@code log.fsync_queue_bytes}); labels
 * follow in braces: {@code shard.role{shard=default/3}}. They become {@code skein_area_thing_what{label="value"}}. Meters end
 * in {@code _total}; counters are gauges, because Dropwizard's may go down; a timer is a summary ending in
 * {@code _seconds} and a histogram ending in {@code _duration_seconds};
 * gauges that are no number are left out, booleans are 0 or 1.
 *
 * <p>Start with {@link dev.skein.server.runtime.metrics.PrometheusText}. Every metric needs a line in
 * {@code help.properties}.
 */
@NullMarked
package dev.skein.server.runtime.metrics;

import org.jspecify.annotations.NullMarked;
