package dev.skein.server.audit.log;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.skein.proto.admin.v1.AuditEntry;
import dev.skein.proto.admin.v1.AuditRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A set of audit entries, as ranges of sequences per origin. Not thread-safe. */
final class EntrySet {

    private final Map<Long, RangeSet<Long>> origins = new HashMap<>();

    static EntrySet of(List<AuditRange> ranges) {
        EntrySet set = new EntrySet();
        ranges.forEach(range -> set.add(range.getOrigin(), range.getFirst(), range.getLast()));
        return set;
    }

    void add(AuditEntry entry) {
        add(entry.getOrigin(), entry.getSequence(), entry.getSequence());
    }

    void addAll(EntrySet other) {
        other.origins.forEach((origin, sequences) -> sequences(origin).addAll(sequences));
    }

    boolean contains(AuditEntry entry) {
        RangeSet<Long> sequences = origins.get(entry.getOrigin());
        return sequences != null && sequences.contains(entry.getSequence());
    }

    boolean containsAll(EntrySet other) {
        return other.origins.entrySet().stream().allMatch(each -> {
            RangeSet<Long> sequences = origins.get(each.getKey());
            return sequences != null && sequences.enclosesAll(each.getValue());
        });
    }

    List<AuditRange> ranges() {
        List<AuditRange> ranges = new ArrayList<>();
        origins.forEach((origin, sequences) -> sequences
                .asRanges()
                .forEach(range -> ranges.add(AuditRange.newBuilder()
                        .setOrigin(origin)
                        .setFirst(range.lowerEndpoint())
                        .setLast(range.upperEndpoint() - 1)
                        .build())));
        return ranges;
    }

    private void add(long origin, long first, long last) {
        sequences(origin).add(Range.closedOpen(first, last + 1));
    }

    private RangeSet<Long> sequences(long origin) {
        return origins.computeIfAbsent(origin, unknown -> TreeRangeSet.create());
    }
}
