package dev.skein.compatibility;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.skein.replication.Mutation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The arrows of docs/architecture.md. This module is built last, so the classes of all modules are there. */
class ArchitectureTest {

    private static final Pattern GENERATED = Pattern.compile(".*/dev/skein/proto/\\w+/v1/.*");

    private static JavaClasses skein;

    @BeforeAll
    static void readClasses() throws IOException {
        List<Path> built = Pattern.compile("<module>(.+)</module>")
                .matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .map(module -> Path.of("..", module.group(1), "target", "classes"))
                .filter(Files::isDirectory)
                .toList();
        // The rules need only the names of libraries and generated messages, and reading them would take most of the
        // time.
        skein = ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter()
                    .withImportOption(location -> !location.matches(GENERATED))
                    .importPaths(built);
        });
        assertTrue(skein.contain("dev.skein.server.SkeinServer"));
        assertTrue(skein.contain("dev.skein.replication.host.ReplicationNode"));
        assertTrue(skein.contain("dev.skein.client.SkeinClient"));
    }

    @Test
    void noPackagesFormACycle() {
        // The pattern makes each package a slice of its own, so a package and its children count too.
        slices().matching("(**)")
                .should()
                .beFreeOfCycles()
                // The client's released API fixes these two: build() creates the implementation, and the admin API,
                // which SkeinClient returns, uses Payload.
                .ignoreDependency(name("dev.skein.client.SkeinClientBuilder"), resideInAPackage("..client.internal.."))
                .ignoreDependency(name("dev.skein.client.admin.ReplicaRow"), name("dev.skein.client.Payload"))
                .check(skein);
    }

    @Test
    void jraftStaysInItsPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.skein.replication.jraft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay..")
                .check(skein);
    }

    @Test
    void onlyTheSystemTestsCanSwitchAMutationOnAndNotByBeingThere() {
        classes()
                .that()
                .implement(Mutation.Switch.class)
                .should()
                .resideInAPackage("dev.skein.local..")
                .check(skein);
        assertTrue(ServiceLoader.load(Mutation.Switch.class).findFirst().isEmpty());
    }

    @Test
    void rocksDbStaysInItsPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.skein.replication.store..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(skein);
    }

    @Test
    void replicationAndRoutingNeverSeeEachOther() {
        noClasses()
                .that()
                .resideInAPackage("dev.skein.replication..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.skein.router..")
                .check(skein);
        noClasses()
                .that()
                .resideInAPackage("dev.skein.router..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.skein.replication..")
                .check(skein);
    }

    @Test
    void theFrontEndsNeverSeeEachOtherAndMessagingSeesNeither() {
        noClasses()
                .that()
                .resideInAPackage("dev.skein.server.grpc..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.skein.server.gateway..")
                .check(skein);
        noClasses()
                .that()
                .resideInAPackage("dev.skein.server.gateway..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.skein.server.grpc..")
                .check(skein);
        noClasses()
                .that()
                .resideInAPackage("dev.skein.server.messaging..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.skein.server.grpc..", "dev.skein.server.gateway..")
                .check(skein);
    }

    @Test
    void theCoreKnowsOnlyTheJdkOutsideItsTlsPackage() {
        classes()
                .that()
                .resideInAPackage("dev.skein.core..")
                .and()
                .resideOutsideOfPackage("dev.skein.core.tls")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("dev.skein.core..", "java..", "javax.net.ssl..", "org.jspecify.annotations..")
                .check(skein);
    }

    @Test
    void deterministicStateKnowsNoConsensusTransportOrDisk() {
        noClasses()
                .that()
                .resideInAPackage("dev.skein.replication.shard..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.alipay..", "org.rocksdb..", "io.grpc..", "dev.skein.replication.jraft..")
                .check(skein);
    }

    @Test
    void theClientDependsOnTheWireAndTheCoreOnly() {
        noClasses()
                .that()
                .resideInAPackage("dev.skein.client..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.skein.replication..", "dev.skein.router..", "dev.skein.server..")
                .check(skein);
    }

    @Test
    void theClientsPublicSignaturesShowNoForeignType() {
        DescribedPredicate<JavaClass> foreign = resideInAPackage("com.google.protobuf..")
                .or(resideInAPackage("io.grpc.."))
                .or(resideInAPackage("dev.skein.proto.."))
                .or(resideInAPackage("dev.skein.core.."))
                .or(resideInAPackage("dev.skein.client.internal.."));
        noMethods()
                .that()
                .arePublic()
                .and()
                .areDeclaredInClassesThat(resideInAPackage("dev.skein.client").and(isPublic()))
                .should()
                .haveRawReturnType(foreign)
                .orShould()
                .haveRawParameterTypes(hasAny(foreign))
                .check(skein);
    }

    @Test
    void readsAreNeverLeased() {
        noClasses()
                .should()
                .accessField("com.alipay.sofa.jraft.option.ReadOnlyOption", "ReadOnlyLeaseBased")
                .check(skein);
    }

    private static DescribedPredicate<JavaClass> isPublic() {
        return new DescribedPredicate<>("public") {
            @Override
            public boolean test(JavaClass type) {
                return type.getModifiers().contains(JavaModifier.PUBLIC);
            }
        };
    }

    private static DescribedPredicate<List<JavaClass>> hasAny(DescribedPredicate<JavaClass> predicate) {
        return new DescribedPredicate<>("any " + predicate.getDescription()) {
            @Override
            public boolean test(List<JavaClass> types) {
                return types.stream().anyMatch(predicate);
            }
        };
    }
}
