package dev.skein.systemtests;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.skein.replication.Mutation;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The arrows of docs/architecture.md. */
class ArchitectureTest {

    private static JavaClasses skein;

    @BeforeAll
    static void readClasses() {
        skein = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/client/internal/shaded/"))
                .importPackages("dev.skein");
        assertTrue(skein.contain("dev.skein.server.SkeinServer"));
        assertTrue(skein.contain("dev.skein.replication.host.ReplicationNode"));
        assertTrue(skein.contain("dev.skein.client.SkeinClient"));
    }

    @Test
    void jraftStaysInItsPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.skein.replication.jraft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay.sofa.jraft..")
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
    void theClientDependsOnTheWireAndThePemReaderOnly() {
        noClasses()
                .that()
                .resideInAPackage("dev.skein.client..")
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                                "dev.skein.core..",
                                "dev.skein.replication..",
                                "dev.skein.router..",
                                "dev.skein.server..")
                        .and(DescribedPredicate.not(resideInAPackage("dev.skein.core.tls"))))
                .check(skein);
    }

    @Test
    void theClientsPublicSignaturesShowNoForeignType() {
        DescribedPredicate<JavaClass> foreign = resideInAPackage("com.google.protobuf..")
                .or(resideInAPackage("io.grpc.."))
                .or(resideInAPackage("dev.skein.proto.."))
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
