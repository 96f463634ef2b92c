package dev.skein.wire;

import dev.skein.proto.client.v1.FoldedHistoryRequestOrBuilder;

/** Which page of folded history a request asks for. */
public final class FoldedQueries {

    private FoldedQueries() {}

    /** Whether it is the page that opens a room at its end. */
    public static boolean isNewest(FoldedHistoryRequestOrBuilder request) {
        return request.getBefore() == 0 && !needsLevel9(request);
    }

    /** Whether it asks for the page around a message. */
    public static boolean hasAnchor(FoldedHistoryRequestOrBuilder request) {
        return request.getAround() != 0 || request.getAtMs() != 0 || request.getFirstUnread();
    }

    /** Whether it uses anything that feature level 9 has added. */
    public static boolean needsLevel9(FoldedHistoryRequestOrBuilder request) {
        return hasAnchor(request) || request.hasAfter() || request.getThread() != 0 || request.getPinned();
    }
}
