package dev.skein.compatibility.lint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LintTest {
    private static final String OLD = "core/src/main/java/a/Log.java";
    private static final String ELSEWHERE = "server/src/main/java/b/Log.java";

    @Test
    void aMovedFileStaysExempt() {
        assertEquals(Set.of(), Lint.newFiles(List.of(OLD), List.of(ELSEWHERE)));
    }

    @Test
    void aNewFileWithTheNameOfAnOldOneIsChecked() {
        assertEquals(Set.of(ELSEWHERE), Lint.newFiles(List.of(OLD), List.of(OLD, ELSEWHERE)));
    }

    @Test
    void aDeletedTestFileDoesNotExemptASourceFile() {
        assertEquals(Set.of(OLD), Lint.newFiles(List.of("core/src/test/java/a/Log.java"), List.of(OLD)));
    }

    @Test
    void aPackageInfoMovesOnlyWithItsPackage() {
        String moved = "server/src/main/java/b/tls/package-info.java";
        String added = "server/src/main/java/b/backup/package-info.java";
        List<String> exempt = List.of("core/src/main/java/a/tls/package-info.java");
        assertEquals(Set.of(added), Lint.newFiles(exempt, List.of(moved, added)));
    }

    @Test
    void aMoveWithTwoCandidatesMustBeStated() {
        List<String> present = List.of(ELSEWHERE, "cli/src/main/java/c/Log.java");
        assertThrows(IllegalStateException.class, () -> Lint.newFiles(List.of(OLD), present));
    }

    @Test
    void findsTheSourcesOfNestedModulesButNoGeneratedCode(@TempDir Path root) throws IOException {
        String nested = "examples/chat/src/main/java/a/Chat.java";
        for (String file : List.of(OLD, nested, "core/target/src/Generated.java", ".skein/src/Copy.java")) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.createFile(root.resolve(file));
        }
        assertEquals(Set.of(OLD, nested), Set.copyOf(Lint.javaFiles(root)));
    }
}
