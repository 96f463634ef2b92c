package dev.skein.backup.model;

/** A backup directory cannot be read or written. The message names the file and the next step. */
public final class BackupException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** What is wrong. Later releases may add values. */
    public enum Problem {
        /** The directory holds no complete backup, or holds other files. */
        NOT_A_BACKUP,
        /** A file is missing, truncated or corrupt. */
        DAMAGED,
        /** A later release wrote the backup. */
        NEWER_FORMAT,
        /** The directory holds a backup of another cluster, or of a history that this one does not continue. */
        OTHER_CLUSTER,
        /** Another backup is writing to the directory. */
        IN_USE,
        /** The file system failed, for example because it is full. */
        STORAGE
    }

    private final Problem problem;

    public BackupException(Problem problem, String message) {
        super(message);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
