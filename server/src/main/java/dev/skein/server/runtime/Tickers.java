package dev.skein.server.runtime;

import com.google.common.base.Ticker;
import dev.skein.core.TimeSource;

/** Lets Guava's caches expire by the node's clock. */
public final class Tickers {

    private Tickers() {}

    public static Ticker of(TimeSource time) {
        return new Ticker() {
            @Override
            public long read() {
                return time.nanoTime();
            }
        };
    }
}
