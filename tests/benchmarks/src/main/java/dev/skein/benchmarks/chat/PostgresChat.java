package dev.skein.benchmarks.chat;

import dev.skein.core.Checks;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The chat as tables. Each operation is one prepared statement on the primary, over one connection for each worker.
 * The application server that would stand before it, and would check the user's rights, is not measured.
 */
final class PostgresChat implements ChatSystem {
    static final String NAME = "PostgreSQL";

    private static final int ROWS_PER_COMMIT = 10_000;

    private static final String INSERT =
            "INSERT INTO messages (room, serial, id, author, data) VALUES (?, ?, ?, ?, ?::json)";

    private static final String PAGE = """
            SELECT json_agg(page) FROM (SELECT serial, author, data, time, reactions FROM messages
                WHERE room = ? AND serial < ? ORDER BY serial DESC LIMIT %d) page""".formatted(ChatRooms.PAGE);

    /** The room's row gives its messages one order without gaps. */
    private static final String SEND = """
            WITH next AS (UPDATE rooms SET last = last + 1, active = now() WHERE room = ? RETURNING room, last)
            INSERT INTO messages (room, serial, id, author, data) SELECT room, last, ?, ?, ?::json FROM next
            RETURNING serial""";

    private static final String LIST = """
            SELECT json_agg(page) FROM (SELECT room, active, last - read AS unread, author, data
                FROM (SELECT * FROM participants JOIN rooms USING (room) WHERE name = ?
                    ORDER BY active DESC LIMIT 50) listed
                JOIN messages USING (room) WHERE serial = last ORDER BY active DESC) page""";

    private static final String REACT = """
            WITH done AS (INSERT INTO reactions VALUES (?, ?, ?) ON CONFLICT DO NOTHING RETURNING *)
            UPDATE messages SET reactions = reactions + 1 FROM done
            WHERE messages.room = done.room AND messages.serial = done.serial""";

    private static final String UNREACT = """
            WITH done AS (DELETE FROM reactions WHERE room = ? AND serial = ? AND name = ? RETURNING *)
            UPDATE messages SET reactions = reactions - 1 FROM done
            WHERE messages.room = done.room AND messages.serial = done.serial""";

    private static final String MARK_READ = "UPDATE participants SET read = ? WHERE name = ? AND room = ?";

    private final PostgresServers servers;
    private final List<Connection> connections = new ArrayList<>();

    PostgresChat(ChatRooms rooms, Path programs, boolean tls, Path directory) throws IOException {
        servers = new PostgresServers(programs, tls, directory);
        try {
            fill(rooms);
            for (int worker = 0; worker < ChatRooms.WORKERS; worker++) {
                connections.add(DriverManager.getConnection(servers.url()));
            }
        } catch (SQLException failed) {
            close();
            throw new IOException("PostgreSQL: " + failed.getMessage(), failed);
        }
    }

    private static String schema(ChatRooms rooms) {
        return """
                CREATE TABLE rooms (room int PRIMARY KEY, last bigint NOT NULL, active timestamptz DEFAULT now());
                CREATE TABLE participants (name text, room int, read bigint DEFAULT 0, PRIMARY KEY (name, room));
                CREATE TABLE messages (room int, serial bigint, id text NOT NULL, author text, data json,
                    time timestamptz DEFAULT now(), reactions int DEFAULT 0, PRIMARY KEY (room, serial), UNIQUE (room, id));
                CREATE TABLE reactions (room int, serial bigint, name text, PRIMARY KEY (room, serial, name));
                INSERT INTO rooms SELECT room, %1$d FROM generate_series(0, %2$d - 1) room;
                INSERT INTO participants SELECT 'user' || room %% %3$d, room FROM rooms""".formatted(ChatRooms.MESSAGES, rooms.all(), ChatRooms.WORKERS);
    }

    private void fill(ChatRooms rooms) throws SQLException {
        try (Connection connection = DriverManager.getConnection(servers.url() + "&reWriteBatchedInserts=true");
                Statement statement = connection.createStatement();
                PreparedStatement insert = connection.prepareStatement(INSERT)) {
            statement.execute(schema(rooms));
            for (long index = 0; index < rooms.messages(); index++) {
                int room = (int) (index % rooms.all());
                set(insert, room, 1 + index / rooms.all(), "m" + index, rooms.author(index), rooms.payload(index));
                insert.addBatch();
                if (index % ROWS_PER_COMMIT == 0) {
                    insert.executeBatch();
                }
            }
            insert.executeBatch();
            statement.execute("VACUUM ANALYZE");
            statement.execute("CHECKPOINT");
        }
    }

    @Override
    public List<Caller> callers() {
        Caller.Call open = turn -> page(turn, turn.quietRoom(), Long.MAX_VALUE);
        return List.of(new Caller(
                NAME,
                Map.of(
                        Operation.LIST, turn -> query(turn, LIST, user(turn)),
                        Operation.OPEN, open,
                        Operation.OPEN_LOCALLY, open,
                        Operation.SCROLL_BACK, turn -> page(turn, turn.quietRoom(), ChatRooms.PAGE + 1),
                        Operation.SEND, this::send,
                        Operation.SEND_AND_OPEN,
                                turn -> {
                                    send(turn);
                                    page(turn, turn.busyRoom(), Long.MAX_VALUE);
                                },
                        Operation.REACT,
                                turn -> update(
                                        turn,
                                        turn.withdraws() ? UNREACT : REACT,
                                        turn.busyRoom(),
                                        turn.message(),
                                        user(turn)),
                        Operation.MARK_READ,
                                turn -> update(turn, MARK_READ, send(turn), user(turn), turn.busyRoom()))));
    }

    private static String user(Turn turn) {
        return ChatRooms.user(turn.worker());
    }

    private void page(Turn turn, int room, long before) throws SQLException {
        ChatRooms.checkPage(query(turn, PAGE, room, before));
    }

    private long send(Turn turn) throws SQLException {
        return Long.parseLong(query(turn, SEND, turn.busyRoom(), turn.id(), user(turn), turn.payload()));
    }

    /** The driver keeps each connection's statements prepared on the server. */
    private String query(Turn turn, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connections.get(turn.worker()).prepareStatement(sql)) {
            set(statement, values);
            try (ResultSet result = statement.executeQuery()) {
                Checks.check(result.next() && result.getString(1) != null, "result", "empty", "a value");
                return result.getString(1);
            }
        }
    }

    private void update(Turn turn, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connections.get(turn.worker()).prepareStatement(sql)) {
            set(statement, values);
            statement.executeUpdate();
        }
    }

    private static void set(PreparedStatement statement, Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
    }

    @Override
    public List<Long> pids() {
        return servers.pids();
    }

    @Override
    public void close() {
        try (servers) {
            for (Connection connection : connections) {
                connection.close();
            }
        } catch (SQLException failed) {
            throw new IllegalStateException("closing a connection to PostgreSQL", failed);
        }
    }
}
