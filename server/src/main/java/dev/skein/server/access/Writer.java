package dev.skein.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.skein.proto.admin.v1.Permission;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who is charged for a publish. Used on the caller's loop.
 *
 * @param share see {@link Caller#share}
 * @param isUser whether a namespace's limits for users apply
 * @param moderates whether slow mode spares the writer in a channel
 */
public record Writer(long share, boolean isUser, Predicate<String> moderates) {

    static final Writer SERVICE = new Writer(Caller.SERVICE_SHARE, false, channel -> true);

    static Writer of(@Nullable Caller caller) {
        return caller == null || caller.share() == Caller.SERVICE_SHARE
                ? SERVICE
                : new Writer(
                        caller.share(),
                        caller.rights().isUser(),
                        channel -> caller.rights().mayContinue(Permission.PERMISSION_DELETE, channel) == null);
    }

    /** A client of a gateway without access control, by its user or else by its connection. */
    public static Writer unverified(String name) {
        return new Writer(Hashing.sha256().hashString(name, UTF_8).asLong() | 1, true, channel -> false);
    }
}
