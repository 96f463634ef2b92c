package dev.skein.server;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/**
 * A client that says something and then the same thing over and over.
 *
 * @param upgrades whether it speaks over a WebSocket
 * @param first what it says first
 * @param again what it says from then on; empty: it waits
 * @param pauseMillis between two times
 */
record RudeClient(boolean upgrades, byte[] first, byte[] again, int pauseMillis) {

    private static final int DEADLINE_MILLIS = (int) TimeUnit.SECONDS.toMillis(40);
    private static final String UPGRADE =
            "GET /connection/websocket HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n"
                    + "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n";

    static RudeClient http(String first, String again, int pauseMillis) {
        return new RudeClient(false, bytes(first), bytes(again), pauseMillis);
    }

    /** Frames as hexadecimal digits; a mask of zeros leaves the payload as it is. */
    static RudeClient webSocket(String first, String again, int pauseMillis) {
        return new RudeClient(
                true, HexFormat.of().parseHex(first), HexFormat.of().parseHex(again), pauseMillis);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** How the server ended it: the status of HTTP, the code of a WebSocket, or {@code closed} without a word. */
    String endAt(String address) throws IOException {
        URI server = URI.create("tcp://" + address);
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            socket.setSoTimeout(DEADLINE_MILLIS);
            DataInputStream heard = new DataInputStream(socket.getInputStream());
            if (upgrades) {
                socket.getOutputStream().write(bytes(UPGRADE));
                status(heard);
            }
            Thread speaker = new Thread(() -> speak(socket), "rude-client");
            speaker.setDaemon(true);
            speaker.start();
            return upgrades ? closeCode(heard) : status(heard);
        } catch (EOFException | SocketException ended) {
            return "closed";
        }
    }

    private void speak(Socket socket) {
        try {
            socket.getOutputStream().write(first);
            while (again.length > 0) {
                TimeUnit.MILLISECONDS.sleep(pauseMillis);
                socket.getOutputStream().write(again);
            }
        } catch (IOException ended) {
            // Which is what the test waits for.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static String status(DataInputStream heard) throws IOException {
        StringBuilder header = new StringBuilder();
        while (header.indexOf("\r\n\r\n") < 0) {
            header.append((char) heard.readUnsignedByte());
        }
        return header.toString().split(" ")[1];
    }

    private static String closeCode(DataInputStream heard) throws IOException {
        while (true) {
            int kind = heard.readUnsignedByte() & 0xf;
            int length = heard.readUnsignedByte();
            byte[] payload = heard.readNBytes(length == 126 ? heard.readUnsignedShort() : length);
            if (kind == 8) {
                return Integer.toString((payload[0] & 0xff) << 8 | payload[1] & 0xff);
            }
        }
    }
}
