package dev.skein.server.startup;

import java.io.IOException;
import java.net.BindException;
import org.jspecify.annotations.Nullable;

/** Tells a taken port from other reasons why one can't be opened. */
public final class PortInUse {

    private PortInUse() {}

    public static StartException orOther(String option, String address, IOException refused) {
        BindException bind = bindFailure(refused);
        if (bind != null && String.valueOf(bind.getMessage()).contains("already in use")) {
            return new StartException(
                    ExitCode.PORT_IN_USE,
                    option + ": " + address + " (expected: a free port; another process listens there)",
                    refused);
        }
        String cause = rootMessage(refused);
        String expected = cause.contains("Permission denied")
                ? "a port from 1024 up, or the capability CAP_NET_BIND_SERVICE"
                : "an address of this machine, or a name that resolves to one";
        return new StartException(
                ExitCode.FAILED, option + ": " + address + " (expected: " + expected + "): " + cause, refused);
    }

    private static @Nullable BindException bindFailure(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof BindException bind) {
                return bind;
            }
        }
        return null;
    }

    private static String rootMessage(Throwable failure) {
        Throwable at = failure;
        while (at.getCause() != null) {
            at = at.getCause();
        }
        return at.getMessage() == null ? at.getClass().getSimpleName() : at.getMessage();
    }
}
