package dev.skein.server;

import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.NativeLibraries;
import dev.skein.server.runtime.startup.StartException;
import java.io.PrintWriter;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node as the only job of its process, until a signal or a failure ends it.
 *
 * @param err receives the reason of a failure
 * @param onReady called when the node serves clients
 * @param afterSignal called when a signal has stopped the node, just before the process ends
 */
public record ForegroundNode(PrintWriter err, Consumer<SkeinServer> onReady, Runnable afterSignal) {

    private static final Logger log = LoggerFactory.getLogger(ForegroundNode.class);

    /** More than a healthy disk needs. */
    private static final long CLOSE_MILLIS_MAX = 5_000;

    /** The same, with the handover before it. */
    private static final long STOP_MILLIS_MAX = 30_000;

    /** A gateway moves its sessions away for up to a minute. */
    private static final long GATEWAY_STOP_MILLIS_MAX = 70_000;

    /** Returns only if the node cannot start or must stop by itself. A signal ends the process from its own thread. */
    public ExitCode run(SkeinConfig config) {
        return run(config, UnaryOperator.identity());
    }

    /** @param listen maps the configured address of the client, metrics and gateway ports to the one that is bound */
    public ExitCode run(SkeinConfig config, UnaryOperator<String> listen) {
        try {
            NativeLibraries.load(config);
            long stopMillis = config.node().isGateway() ? GATEWAY_STOP_MILLIS_MAX : STOP_MILLIS_MAX;
            return waitForEnd(SkeinServer.startOn(config, listen), stopMillis);
        } catch (StartException refused) {
            err.println(refused.getMessage());
            return refused.exitCode();
        } catch (RuntimeException unforeseen) {
            log.error("the node cannot start", unforeseen);
            err.println("the node cannot start: " + unforeseen);
            return ExitCode.FAILED;
        }
    }

    private ExitCode waitForEnd(SkeinServer server, long stopMillis) {
        Thread onSignal = new Thread(() -> stop(server, stopMillis), "skein-stop");
        Runtime.getRuntime().addShutdownHook(onSignal);
        onReady.accept(server);
        StartException why = server.failed().join();
        Runtime.getRuntime().removeShutdownHook(onSignal);
        // No handover: the storage failed, or another node has this name and would seem to drain.
        inTime(server::closeAtOnce, CLOSE_MILLIS_MAX);
        err.println(why.getMessage());
        return why.exitCode();
    }

    /** Being asked to stop is no failure, so the exit status is 0 and not that of a killed process. */
    private void stop(SkeinServer server, long millis) {
        log.info("stopping");
        inTime(server::close, millis);
        afterSignal.run();
        log.info("stopped");
        Runtime.getRuntime().halt(ExitCode.OK.number());
    }

    /** A stalled disk would block the closing for ever. */
    private static void inTime(Runnable close, long millis) {
        Thread closing = new Thread(close, "skein-close");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(millis);
        } catch (InterruptedException endNow) {
            Thread.currentThread().interrupt();
        }
    }
}
