package dev.skein.server.messaging.publish;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;
import jdk.jfr.Timespan;

/** A Flight Recorder event. It has neither the channel nor the user, because recordings are passed around. */
@Name("skein.SlowPublish")
@Label("Slow Publish")
@Category("Skein")
@Description("A publish from its receipt to its response. The stages are 0 if it was refused or they are not known.")
@Threshold("20 ms")
@StackTrace(false)
final class SlowPublishEvent extends Event {

    String shard = "";
    String leader = "";

    @Description("accepted, or the reason of the refusal")
    String outcome = "";

    int attempts;
    int messages;
    int bytes;

    @Timespan
    long forwarded;

    @Timespan
    long proposed;

    @Timespan
    long synced;

    @Timespan
    long committed;

    @Timespan
    long applied;

    @Timespan
    long answered;
}
