package dev.skein.benchmarks.chat;

/** What an application does. */
enum Operation {
    CONNECT("connect"),
    LIST("list rooms"),
    OPEN("open a room"),
    OPEN_LOCALLY("open a room, local"),
    SCROLL_BACK("scroll back"),
    SEND("send"),
    SEND_AND_OPEN("send, then open"),
    REACT("react"),
    /** Skein stores only a marker that passes a message. */
    MARK_READ("send, then mark as read"),
    WEBHOOK("send to a webhook");

    final String words;

    Operation(String words) {
        this.words = words;
    }
}
