package dev.skein.core.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Names the log file of a failed test on the console, and marks the failure in that file. JUnit loads it as a service
 * in every module that has this test jar.
 */
public final class FailureLogListener implements TestExecutionListener {

    /** Maven redirects {@code System.err} to the log file, but passes the process's own stream on. */
    private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String reports = System.getProperty("skein.test.reports");
        if (reports == null || result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        String failed = "FAILED " + test.getLegacyReportingName();
        System.out.println(failed);
        result.getThrowable().ifPresent(failure -> failure.printStackTrace(System.out));
        String file = test.getSource().map(FailureLogListener::fileName).orElse("");
        CONSOLE.println(failed + "; log: " + Path.of(reports, file));
    }

    private static String fileName(TestSource source) {
        if (source instanceof MethodSource method) {
            return method.getClassName() + "-output.txt";
        }
        return source instanceof ClassSource type ? type.getClassName() + "-output.txt" : "";
    }
}
