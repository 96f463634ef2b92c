package dev.skein.client.internal.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Function;

/** Reads responses that carry messages. Payloads stay where they were read until they are copied for the application. */
public final class Responses<T> implements MethodDescriptor.Marshaller<T> {
    private final Function<byte[], T> decoder;

    private Responses(Function<byte[], T> decoder) {
        this.decoder = decoder;
    }

    /** The method with responses whose byte fields refer to the received frame. */
    public static <Q, R> MethodDescriptor<Q, R> aliased(MethodDescriptor<Q, R> method, Parser<R> parser) {
        return method.toBuilder(method.getRequestMarshaller(), aliased(parser)).build();
    }

    /** The method with responses that are left to the caller to decode. */
    static <Q> MethodDescriptor<Q, byte[]> encoded(MethodDescriptor<Q, ?> method) {
        return method.toBuilder(method.getRequestMarshaller(), undecoded()).build();
    }

    static Responses<byte[]> undecoded() {
        return new Responses<>(frame -> frame);
    }

    static <R> Responses<R> aliased(Parser<R> parser) {
        return new Responses<>(frame -> {
            try {
                // Nobody else has this array, so the response may refer to it.
                CodedInputStream in = UnsafeByteOperations.unsafeWrap(frame).newCodedInput();
                in.enableAliasing(true);
                R response = parser.parseFrom(in);
                in.checkLastTagWas(0);
                return response;
            } catch (InvalidProtocolBufferException malformed) {
                throw Status.INTERNAL
                        .withDescription("the node sent a malformed frame")
                        .withCause(malformed)
                        .asRuntimeException();
            }
        });
    }

    @Override
    public InputStream stream(T response) {
        throw new UnsupportedOperationException("a client sends no responses");
    }

    @Override
    public T parse(InputStream bytes) {
        try {
            return decoder.apply(allOf(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static byte[] allOf(InputStream bytes) throws IOException {
        if (!(bytes instanceof KnownLength)) {
            return bytes.readAllBytes();
        }
        byte[] all = new byte[bytes.available()];
        int read = bytes.readNBytes(all, 0, all.length);
        return read == all.length ? all : Arrays.copyOf(all, read);
    }
}
