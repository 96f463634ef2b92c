package dev.skein.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One RPC, HTTP request or WebSocket. Requests and responses are text, so that a table can describe them. */
abstract class AccessProbe implements AutoCloseable {
    static final String END = "<end>";

    private static final int PATIENCE_MILLIS = 30_000;
    private static final String DENIED =
            "PERMISSION_DENIED|UNAUTHENTICATED|HTTP/1.1 40[13]|code\"?: ?(101|103|197|3500|3507)\\b|invalid token"
                    + "|permission denied|NOT_PARTICIPANT|not a participant|hook for this channel";

    private final StringBuilder received = new StringBuilder();

    /** Sends a message in Protobuf's text format, or a frame of JSON with apostrophes for quotes. */
    abstract AccessProbe send(String message);

    /** Blocks for more of the response, or {@link #END}. */
    abstract String read() throws IOException, InterruptedException;

    @Override
    public abstract void close();

    /** Reads until the response so far contains the regular expression. */
    final Matcher await(String regex) {
        Pattern pattern = Pattern.compile(regex, Pattern.DOTALL);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        try {
            while (true) {
                Matcher found = pattern.matcher(received);
                if (found.find()) {
                    return found;
                }
                assertFalse(
                        received.indexOf(END) >= 0 || System.nanoTime() - deadline > 0,
                        () -> "no " + regex + " in " + this);
                received.append(read());
            }
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError("no " + regex + " in " + this, failed);
        }
    }

    /** Discards the rest of the response, and returns how it ended. */
    final String skipToEnd() {
        return Stream.generate(() -> assertDoesNotThrow(this::read))
                .filter(text -> text.contains(END))
                .findFirst()
                .orElseThrow();
    }

    /** Whether success comes instead of a denial. Any other outcome fails the test. */
    final boolean gets(String success) {
        await(success + "|" + DENIED);
        return !has(DENIED);
    }

    final boolean has(String regex) {
        return Pattern.compile(regex).matcher(received).find();
    }

    @Override
    public final String toString() {
        return received.substring(Math.max(0, received.length() - 400));
    }

    /** A call that takes a response only when the test reads. */
    static final class Rpc extends AccessProbe {
        private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
        private final MethodDescriptor<Message, Message> method;
        private final ClientCall<Message, Message> call;

        Rpc(Channel channel, MethodDescriptor<Message, Message> method, String authorization) {
            this.method = method;
            Metadata headers = new Metadata();
            if (!authorization.isEmpty()) {
                headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
            }
            call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(Message message) {
                            responses.add("<message>"
                                    + TextFormat.printer()
                                            .emittingSingleLine(true)
                                            .printToString(message));
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            responses.add(END + status.getCode() + " " + status.getDescription());
                        }
                    },
                    headers);
        }

        @Override
        AccessProbe send(String message) {
            var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
            Message.Builder request = marshaller.getMessagePrototype().newBuilderForType();
            assertDoesNotThrow(() -> TextFormat.merge(message, request));
            call.sendMessage(request.build());
            if (method.getType().clientSendsOneMessage()) {
                call.halfClose();
            }
            return this;
        }

        @Override
        String read() throws IOException, InterruptedException {
            call.request(1);
            String next = responses.poll(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            if (next == null) {
                throw new IOException("timed out");
            }
            return next;
        }

        @Override
        public void close() {
            call.cancel("done", null);
        }
    }

    /** A request on a loopback connection of its own. It is a POST if it has a body. */
    static final class Http extends AccessProbe {
        private final Socket socket;

        Http(int port, String target, List<String> headers, String body) {
            socket = assertDoesNotThrow(() -> new Socket(InetAddress.getLoopbackAddress(), port));
            write(((body.isEmpty() ? "GET " : "POST ") + target + " HTTP/1.1\r\n" + String.join("\r\n", headers)
                            + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body.replace('\'', '"'))
                    .getBytes(UTF_8));
        }

        /** Sends a WebSocket text frame whose mask is zero. The padding gives every frame a 16-bit length. */
        @Override
        AccessProbe send(String message) {
            byte[] json = ("{" + " ".repeat(126) + message.substring(1).replace('\'', '"')).getBytes(UTF_8);
            write(ByteBuffer.allocate(8 + json.length)
                    .putShort((short) 0x81fe)
                    .putShort((short) json.length)
                    .putInt(0)
                    .put(json)
                    .array());
            return this;
        }

        private void write(byte[] bytes) {
            assertDoesNotThrow(() -> socket.getOutputStream().write(bytes));
        }

        @Override
        String read() throws IOException {
            byte[] buffer = new byte[16 << 10];
            socket.setSoTimeout(PATIENCE_MILLIS);
            int count = socket.getInputStream().read(buffer);
            String text = count < 0 ? END : new String(buffer, 0, count, UTF_8);
            return text.endsWith("\r\n0\r\n\r\n") || text.equals("0\r\n\r\n") ? text + END : text;
        }

        @Override
        public void close() {
            assertDoesNotThrow(socket::close);
        }
    }
}
