package dev.skein.systemtests;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.skein.replication.Mutation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

/** The rules of {@code ArchitectureTest} that also bind the modules which are built after it. */
class ToolArchitectureTest {
    private static final List<String> MODULES =
            List.of("tests/system", "tests/benchmarks", "tools/testkit", "tests/compatibility", "examples/spring-boot");

    @Test
    void theToolsHaveNoCycleAndUseNoInternalsOfReplication() {
        List<Path> built = MODULES.stream()
                .map(module -> Path.of("../..", module, "target", "classes"))
                .filter(Files::isDirectory)
                .toList();
        JavaClasses tools = ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter().importPaths(built);
        });

        slices().matching("(**)").should().beFreeOfCycles().check(tools);
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay..", "org.rocksdb..")
                .orShould()
                .implement(Mutation.Switch.class)
                .check(tools);
        assertTrue(ServiceLoader.load(Mutation.Switch.class).findFirst().isEmpty());
    }
}
