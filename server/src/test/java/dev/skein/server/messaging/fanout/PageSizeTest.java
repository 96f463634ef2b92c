package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PageSizeTest {
    private final PageSize size = new PageSize();
    private long nanos;

    @Test
    void pagesFollowTheLinkInBothDirections() {
        sendPages(6, 100_000_000);
        assertEquals(PageSize.BYTES_MAX, size.bytes());

        sendPages(5, 125_000);
        assertEquals(125_000, size.bytes());

        sendPages(1, 12_500);
        assertEquals(PageSize.BYTES_MIN, size.bytes());
    }

    @Test
    void singleLiveMessagesSayNothingAboutTheLink() {
        for (int i = 0; i < 1_000; i++) {
            size.sent(100, i);
            size.taken(i);
        }

        assertEquals(PageSize.BYTES_MIN, size.bytes());
    }

    private void sendPages(int pages, long bytesPerSecond) {
        for (int i = 0; i < pages; i++) {
            size.sent(size.bytes(), nanos);
            nanos += size.bytes() * 1_000_000_000L / bytesPerSecond;
            size.taken(nanos);
        }
    }
}
