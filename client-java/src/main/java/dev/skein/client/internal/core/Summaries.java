package dev.skein.client.internal.core;

import dev.skein.client.Gap;
import dev.skein.client.Position;
import dev.skein.client.Summary;
import dev.skein.client.SummaryOptions;
import dev.skein.proto.client.v1.MessageExpiry;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** What a subscription asks to have summarised, and who gets the summaries. */
public record Summaries(SummaryOptions options, Consumer<Summary> listener) {

    dev.skein.proto.client.v1.SummaryOptions request() {
        return dev.skein.proto.client.v1.SummaryOptions.newBuilder()
                .setUser(options.user())
                .setEveryChange(options.everyChange())
                .setBehindMax(options.behindMax())
                .setCountViewers(options.countViewers())
                .build();
    }

    void deliver(String channel, Position position, dev.skein.proto.client.v1.Summary frame) {
        listener.accept(new Summary(
                position,
                frame.getOutdated(),
                frame.getRemovedList().stream()
                        .map(gap -> new Gap(
                                channel,
                                position.epoch(),
                                gap.getFirstSerial(),
                                gap.getLastSerial(),
                                Wire.gapCause(gap.getCause())))
                        .toList(),
                frame.getTotalsList().stream()
                        .map(totals -> new Summary.Totals(totals.getSerial(), totals.getReactionsMap()))
                        .toList(),
                frame.getTotalsSerial(),
                frame.getOwnList().stream()
                        .map(own -> new Summary.OwnChange(own.getSerial(), Wire.change(own.getChange())))
                        .toList(),
                frame.getExpiriesList().stream()
                        .collect(Collectors.toMap(
                                MessageExpiry::getSerial, expiry -> Duration.ofMillis(expiry.getExpiresInMs()))),
                frame.getViewers() == 0 ? OptionalLong.empty() : OptionalLong.of(frame.getViewers()),
                frame.getRoomEventsList().stream()
                        .map(event -> new Summary.RoomEvent(
                                event.getSerial(), event.getAuthor(), RoomWire.change(event.getChange())))
                        .toList(),
                frame.getMoreRoomEvents()));
    }
}
