package dev.skein.backup.internal.format;

import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The complete increments of a backup. The catalog holds the digest of the last manifest, and each manifest those of
 * its files and of the manifest before it. These files never change, so reading needs no lock. After pruning, the
 * oldest increment is a <i>base</i> with a directory of its own, and the catalog holds its digest too.
 */
public record BackupDirectory(Storage root, Catalog catalog) {
    private static final Pattern DIRECTORY = Pattern.compile("(\\d{6,9})(-base)?");

    /** Opens a backup that has at least one complete increment. */
    public static BackupDirectory open(Storage root) {
        Optional<Catalog> catalog = catalogOf(root);
        if (catalog.isEmpty()) {
            if (has(root, incrementDirectory(1))) {
                throw FileErrors.damaged(root + "/" + Storage.CATALOG, "the file is missing");
            }
            throw new BackupException(Problem.NOT_A_BACKUP, Checks.text("directory", root, "a Skein backup"));
        }
        if (catalog.get().getIncrements() < 1) {
            throw new BackupException(
                    Problem.NOT_A_BACKUP, "the first backup in " + root + " is unfinished; create it again to resume");
        }
        return new BackupDirectory(root, catalog.get());
    }

    static Optional<Catalog> catalogOf(Storage root) {
        return FileErrors.attempt("read", root, root::catalog);
    }

    /** Runs an operation. Files that pruning deletes meanwhile are not reported as damage. */
    public <T> T read(Function<BackupDirectory, T> operation) {
        try {
            return operation.apply(this);
        } catch (BackupException failed) {
            if (failed.problem() == Problem.DAMAGED
                    && catalogOf(root).orElse(catalog).getBase() != catalog.getBase()) {
                throw new BackupException(Problem.IN_USE, root + " was pruned while it was read; start again");
            }
            throw failed;
        }
    }

    /** The number of the oldest increment. */
    public int first() {
        return Math.max(1, catalog.getBase());
    }

    /** Reads the manifests newest first, and fetches a few at once. */
    public void forEachIncrement(Consumer<Increment> action) {
        FileDigest expected = catalog.getManifest();
        try (FileThreads readers = FileThreads.readers()) {
            for (int number = catalog.getIncrements(); number >= first(); ) {
                List<Integer> next = Stream.iterate(number, each -> each >= first(), each -> each - 1)
                        .limit(FileThreads.READERS)
                        .toList();
                for (BackupFile manifest : readers.map(next, this::preloadManifest)) {
                    Increment increment = increment(number--, manifest, expected);
                    action.accept(increment);
                    expected = increment.manifest().getPrevious();
                }
            }
        }
    }

    /** The backup as it was when an increment, which it must still have, was its last. */
    public BackupDirectory upTo(int last) {
        Catalog.Builder earlier = catalog.toBuilder().setIncrements(last);
        forEachIncrement(increment -> {
            if (increment.manifest().getIncrement() == last + 1) {
                earlier.setManifest(increment.manifest().getPrevious());
            }
        });
        return new BackupDirectory(root, earlier.build());
    }

    public Increment lastIncrement() {
        return increment(catalog.getIncrements(), manifest(catalog.getIncrements()), catalog.getManifest());
    }

    /** The newest increment that lists revocations and erased users, or the last one if none does. */
    public Increment lastWithRevocations() {
        Increment last = lastIncrement();
        List<Increment> listing = new ArrayList<>();
        if (!last.hasRevocations()) {
            forEachIncrement(each -> {
                if (listing.isEmpty() && each.hasRevocations()) {
                    listing.add(each);
                }
            });
        }
        return listing.isEmpty() ? last : listing.get(0);
    }

    boolean hasUnfinishedIncrement() {
        return has(root, incrementDirectory(catalog.getIncrements() + 1));
    }

    /** Whether the base has replaced a directory. No later catalog refers to it either. */
    boolean isPruned(String directory) {
        Matcher name = DIRECTORY.matcher(directory);
        return name.matches()
                && Integer.parseInt(name.group(1)) <= catalog.getBase()
                && !directory.equals(baseDirectory(catalog.getBase()));
    }

    boolean isUnusedBase(String directory) {
        Matcher name = DIRECTORY.matcher(directory);
        return name.matches() && name.group(2) != null && !directory.equals(baseDirectory(catalog.getBase()));
    }

    static String incrementDirectory(int number) {
        return String.format(Locale.ROOT, "%06d", number);
    }

    static String baseDirectory(int number) {
        return incrementDirectory(number) + "-base";
    }

    private Increment increment(int number, BackupFile manifest, FileDigest expected) {
        return Increment.read(
                root, directory(number), manifest, number == catalog.getBase() ? catalog.getBaseManifest() : expected);
    }

    private String directory(int number) {
        return number == catalog.getBase() ? baseDirectory(number) : incrementDirectory(number);
    }

    private BackupFile manifest(int number) {
        return root.file(directory(number), Increment.MANIFEST);
    }

    private BackupFile preloadManifest(int number) {
        try {
            return manifest(number).preload();
        } catch (IOException failed) {
            throw FileErrors.unreadable(manifest(number), failed);
        }
    }

    private static boolean has(Storage root, String directory) {
        return FileErrors.attempt("list", root, () -> root.hasDirectory(directory));
    }
}
