package dev.skein.backup.internal.format;

import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** The messages for files that cannot be used. */
public final class FileErrors {

    private FileErrors() {}

    interface Call<T> {
        T call() throws IOException;
    }

    interface Step {
        void run() throws IOException;
    }

    /** @param operation a verb for the message */
    static <T> T attempt(String operation, Object file, Call<T> call) {
        try {
            return call.call();
        } catch (IOException failed) {
            throw storage("cannot " + operation + " " + file + ": " + reason(failed), failed);
        } catch (UncheckedIOException failed) {
            return attempt(operation, file, () -> {
                throw Objects.requireNonNull(failed.getCause());
            });
        }
    }

    static void run(String operation, Object file, Step step) {
        attempt(operation, file, () -> {
            step.run();
            return true;
        });
    }

    static BackupException damaged(Object file, String what) {
        return new BackupException(Problem.DAMAGED, "the backup is damaged: " + file + ": " + what);
    }

    static BackupException unreadable(Object file, IOException cause) {
        return cause instanceof NoSuchFileException
                ? damaged(file, "the file is missing")
                : storage("cannot read " + file + ": " + reason(cause), cause);
    }

    public static BackupException unwritable(Path file, IOException cause) {
        return storage("cannot write " + file + ": " + reason(cause), cause);
    }

    private static BackupException storage(String message, IOException cause) {
        BackupException failure = new BackupException(Problem.STORAGE, message);
        failure.initCause(cause);
        return failure;
    }

    private static String reason(IOException cause) {
        if (cause instanceof AccessDeniedException) {
            return "Permission denied";
        }
        if (cause instanceof FileAlreadyExistsException exists) {
            return exists.getFile() + " is not a directory";
        }
        String reason = cause instanceof FileSystemException known ? known.getReason() : cause.getMessage();
        return reason == null ? cause.getClass().getSimpleName() : reason;
    }
}
