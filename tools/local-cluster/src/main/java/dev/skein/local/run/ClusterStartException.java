package dev.skein.local.run;

import java.io.IOException;
import picocli.CommandLine.IExitCodeGenerator;

/** The cluster of a run did not start, so nothing was checked. */
public final class ClusterStartException extends IOException implements IExitCodeGenerator {

    private static final long serialVersionUID = 1;
    private static final int EXIT_CODE = 3;

    public ClusterStartException(IOException cause) {
        super("the cluster did not start: " + cause.getMessage(), cause);
    }

    @Override
    public int getExitCode() {
        return EXIT_CODE;
    }
}
