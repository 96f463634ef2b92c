package dev.skein.server.admin.stateless;

import com.google.common.collect.Lists;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.node.v1.RevocationBuckets;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.RevocationPage;
import dev.skein.replication.control.revocation.Revocations;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Delta compression of the revocation table for one end of a stream: a bucket is sent only when it has changed. */
final class RevocationFrames {

    /** About 50 KiB in a table of a million. */
    private static final int FRAME_BUCKETS_MAX = 64;

    /** What the receiver has. The sender starts with pages that have only a stamp. */
    private final List<RevocationPage> pages;

    private RevocationFrames(List<RevocationPage> pages) {
        this.pages = new ArrayList<>(pages);
    }

    /** @param known what the gateway has from earlier streams */
    static RevocationFrames receiving(ControlState known) {
        return new RevocationFrames(Revocations.table(known).getPagesList());
    }

    /** @param stamps the receiver's {@link #stamps}; none from an earlier release */
    static RevocationFrames sending(List<Long> stamps) {
        return new RevocationFrames(IntStream.range(0, Revocations.WIDTH)
                .mapToObj(page -> RevocationPage.newBuilder()
                        .setStamp(page < stamps.size() ? stamps.get(page) : 0)
                        .build())
                .toList());
    }

    List<Long> stamps() {
        return pages.stream().map(RevocationPage::getStamp).toList();
    }

    /** The frames that bring the receiver to this state's table. They share its bytes. */
    List<ControlFrame> encode(ControlState state) {
        List<ControlFrame> frames = new ArrayList<>();
        for (int number = 0; number < Revocations.WIDTH; number++) {
            RevocationPage page = Revocations.table(state).getPages(number);
            RevocationPage sent = pages.set(number, page);
            if (page.getStamp() != sent.getStamp()) {
                for (List<Integer> buckets : portions(sent, page)) {
                    var frame = RevocationBuckets.newBuilder().setPage(number).setStamp(page.getStamp());
                    buckets.forEach(bucket -> frame.putBuckets(bucket, page.getBuckets(bucket)));
                    frames.add(ControlFrame.newBuilder().setRevocations(frame).build());
                }
            }
        }
        return frames;
    }

    /** At least one, because a repeated revocation changes only the stamp. */
    private static List<List<Integer>> portions(RevocationPage sent, RevocationPage page) {
        List<Integer> changed = IntStream.range(0, Revocations.WIDTH)
                .filter(bucket ->
                        sent.getBucketsCount() == 0 || !sent.getBuckets(bucket).equals(page.getBuckets(bucket)))
                .boxed()
                .toList();
        return changed.isEmpty() ? List.of(changed) : Lists.partition(changed, FRAME_BUCKETS_MAX);
    }

    void decode(RevocationBuckets frame) {
        RevocationPage.Builder page = pages.get(frame.getPage()).toBuilder().setStamp(frame.getStamp());
        frame.getBucketsMap().forEach(page::setBuckets);
        pages.set(frame.getPage(), page.build());
    }

    /** Puts the received pages into the state that ends an update. */
    void complete(ControlState.Builder state) {
        if (state.hasRevocations()) {
            state.getRevocationsBuilder().addAllPages(pages);
        }
    }
}
