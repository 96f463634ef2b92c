package dev.skein.testkit.internal;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The only class of the testkit that sees the server. Only {@link ServerClassLoader} may load it. */
public final class IsolatedNodes implements Nodes {

    private static final String LOG_LEVEL = "skein.log.level";

    static {
        configureLogging();
    }

    private @Nullable EmbeddedCluster cluster;

    @Override
    public void start(List<Path> configurations) throws BindException {
        try {
            inContext(() -> cluster = EmbeddedCluster.start(
                    configurations.stream().map(SkeinConfig::read).toList()));
        } catch (StartException failed) {
            if (failed.exitCode() == ExitCode.PORT_IN_USE) {
                throw new BindException(failed.getMessage());
            }
            throw failed;
        }
    }

    @Override
    public void crash(String id) {
        inContext(() -> Objects.requireNonNull(cluster).crash(List.of(id)));
    }

    @Override
    public void restart(List<String> ids) {
        inContext(() -> Objects.requireNonNull(cluster).start(ids));
    }

    @Override
    public void close() {
        inContext(Objects.requireNonNull(cluster)::close);
    }

    /** JRaft finds its services through the context class loader, which a node's threads inherit from this one. */
    private static void inContext(Runnable action) {
        Thread thread = Thread.currentThread();
        ClassLoader callers = thread.getContextClassLoader();
        thread.setContextClassLoader(IsolatedNodes.class.getClassLoader());
        try {
            action.run();
        } finally {
            thread.setContextClassLoader(callers);
        }
    }

    /** The server's own log format, with errors only, also where a system property names the application's. */
    private static void configureLogging() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        context.putProperty(LOG_LEVEL, System.getProperty(LOG_LEVEL, "ERROR"));
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        try {
            configurator.doConfigure(IsolatedNodes.class.getResource("/logback.xml"));
        } catch (JoranException invalid) {
            throw new IllegalStateException("cannot configure the nodes' logging", invalid);
        }
    }
}
