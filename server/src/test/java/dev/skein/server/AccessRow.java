package dev.skein.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.util.List;
import java.util.UUID;

/** A line of {@code access/matrix.txt}, which explains the columns. */
record AccessRow(String target, List<String> needs, String success, String request) {
    private static final String ANY = "<message>|<end>(?!UNIMPLEMENTED)|HTTP/1.1 [24].*\r\n\r\n.";

    /** Groups of routes that accept the same credentials. */
    enum Port {
        GRPC,
        SDK,
        FEED,
        HTTP_API,
        GRPC_API,
        CONSOLE
    }

    static List<AccessRow> all() throws IOException {
        return cells("matrix.txt").stream()
                .map(cells ->
                        new AccessRow(cells[0], List.of(cells[1].split(" ")), cells[2].replace("ANY", ANY), cells[3]))
                .toList();
    }

    static List<String[]> cells(String file) throws IOException {
        try (InputStream table = AccessRow.class.getResourceAsStream("/access/" + file)) {
            return new String(table.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> line.split(" *\\| *", -1))
                    .toList();
        }
    }

    AccessRow as(String user) {
        return new AccessRow(target, needs, success, request.replace("USER", user));
    }

    boolean needsRoom() {
        return needs.contains("room");
    }

    /** Where there are no rooms, a request that passes the checks of access gets an error. */
    AccessRow outsideRooms() {
        return needsRoom() ? new AccessRow(target, needs, port() == Port.SDK ? "\"id\":2" : ANY, request) : this;
    }

    boolean isChange() {
        return request.matches(".*\\bchange\\b.*") || target.endsWith("change_room");
    }

    /** Whether its success stores a new message. */
    boolean publishes() {
        return (needs.contains("publish") || needs.contains("inject")) && !isChange() && !request.contains("ephemeral");
    }

    String route() {
        return target.replaceFirst("\\?.*", "");
    }

    boolean concernsChannel() {
        return (target + request).matches(".*(CH|NS|SECTION).*");
    }

    Port port() {
        if (!target.startsWith("/")) {
            return target.startsWith("ServerApi") ? Port.GRPC_API : Port.GRPC;
        }
        return switch (target.split("/", -1)[1]) {
            case "api" -> Port.HTTP_API;
            case "console" -> Port.CONSOLE;
            case "connection" -> needs.contains("open") ? Port.FEED : Port.SDK;
            default -> Port.FEED;
        };
    }

    AccessProbe start(AccessCluster.Node node, String credential, String channel, String epoch) {
        String text = request.replace("SECTION", "section {channels {channel: 'CH' messages {payload: '1'}}}")
                .replace("EPOCH", epoch)
                .replace("SECRET", UUID.randomUUID().toString())
                .replace("NS", channel.substring(0, channel.indexOf(':')))
                .replace("CH", channel);
        return switch (port()) {
            case GRPC, GRPC_API -> node.rpc(target, credential, text.split(";", -1));
            case SDK -> command(node, node.connect(target, credential, channel), text);
            default -> node.http(target.replace("CH", URLEncoder.encode(channel, UTF_8)), credential, text);
        };
    }

    /** A one-way transport leaves out a channel that is denied. */
    boolean succeeds(AccessProbe probe) {
        return target.contains("uni_") ? probe.has(success) : probe.gets(success);
    }

    private AccessProbe command(AccessCluster.Node node, AccessProbe session, String command) {
        if (!session.gets("\"connect\":") || command.isEmpty()) {
            return session;
        }
        String frame = "{'id':2," + command + "}";
        if (target.endsWith("websocket")) {
            return session.send(frame);
        }
        String body = "{%s,%s,'data':'%s'}"
                .formatted(
                        session.await("\"session\":\".*?\"").group(),
                        session.await("\"node\":\".*?\"").group(),
                        frame.replace("'", "\\'"));
        try (AccessProbe emulation = node.http("/emulation", "", body)) {
            emulation.await("HTTP/1.1 204");
        }
        return session;
    }

    @Override
    public String toString() {
        return target + " " + needs + " " + request;
    }
}
