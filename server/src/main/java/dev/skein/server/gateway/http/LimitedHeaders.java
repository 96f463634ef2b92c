package dev.skein.server.gateway.http;

import dev.skein.core.Checks;
import dev.skein.server.gateway.protocol.EdgeLimits;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/**
 * Makes the decoder refuse a request with too many header or trailer lines. Netty limits only their bytes, and a line
 * of four bytes takes a hundred in the heap.
 *
 * @param validating supplies the checks of names and values
 */
public record LimitedHeaders(DefaultHttpHeadersFactory validating) implements HttpHeadersFactory {

    @Override
    public HttpHeaders newHeaders() {
        return new DefaultHttpHeaders(validating.getNameValidator(), validating.getValueValidator()) {
            @Override
            public HttpHeaders add(CharSequence name, Object value) {
                int max = EdgeLimits.HEADER_LINES_MAX;
                if (size() >= max) {
                    throw new TooLongHttpHeaderException(
                            Checks.text("header lines", "more than " + max, "at most " + max));
                }
                return super.add(name, value);
            }
        };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return validating.newEmptyHeaders();
    }
}
