package dev.skein.benchmarks.audience;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Who watches what.
 *
 * @param gateways their addresses, as {@code host:port}
 * @param rooms full names; each viewer has up to {@value #ROOMS_OF_VIEWER} of them open
 */
public record AudiencePlan(List<String> gateways, List<String> rooms, Tokens tokens) {
    static final int ROOMS_OF_VIEWER = 20;

    List<String> roomsOf(int viewer) {
        return IntStream.range(0, Math.min(ROOMS_OF_VIEWER, rooms.size()))
                .mapToObj(i -> rooms.get((viewer + i) % rooms.size()))
                .toList();
    }
}
