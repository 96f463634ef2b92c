package dev.skein.server.runtime.startup;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.net.BindException;
import java.util.List;

/** Tells a taken port from other reasons why one can't be opened. */
public final class PortInUse {

    private PortInUse() {}

    public static StartException orOther(String option, String address, IOException refused) {
        List<Throwable> causes = Throwables.getCausalChain(refused);
        if (causes.stream()
                .anyMatch(at -> at instanceof BindException
                        && String.valueOf(at.getMessage()).contains("already in use"))) {
            return new StartException(
                    ExitCode.PORT_IN_USE,
                    option + ": " + address + " (expected: a free port; another process listens there)",
                    refused);
        }
        Throwable root = causes.get(causes.size() - 1);
        String cause = root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
        String expected = cause.contains("Permission denied")
                ? "a port from 1024 up, or the capability CAP_NET_BIND_SERVICE"
                : "an address of this machine, or a name that resolves to one";
        return new StartException(
                ExitCode.FAILED, option + ": " + address + " (expected: " + expected + "): " + cause, refused);
    }
}
