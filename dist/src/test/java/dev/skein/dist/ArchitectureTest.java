package dev.skein.dist;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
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
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.skein.replication.Mutation;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The arrows of docs/architecture.md. It covers the modules that are shipped, and runs before the system tests. */
class ArchitectureTest {

    private static final Pattern GENERATED = Pattern.compile(".*/dev/skein/proto/\\w+/v1/.*");

    private static final List<String> MODULES =
            List.of(("proto core jraft-queues replication region-router server client-java"
                            + " tools/backup tools/cli tools/local-cluster dist")
                    .split(" "));

    /** Each uses only those before it. The composition root is between the last two. */
    private static final List<String> LAYERS = List.of(
            "config runtime access peer audit messaging cluster consumer admin grpc gateway embedded".split(" "));

    private static final String SERVER = "dev.skein.server";

    /** The classes that open streams to other nodes. */
    private static final String STREAMS =
            "ForwardLink|FollowLink|MemberWatch|LeaderLink|RemoteChunks|ControlSource|AdminRelay";

    private static JavaClasses skein;

    @BeforeAll
    static void readClasses() {
        List<Path> built = MODULES.stream()
                .map(module -> Path.of("..", module, "target", "classes"))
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
    void noPartsOfReplicationFormACycle() {
        // Here a package and its children are one slice.
        slices().matching("dev.skein.replication.(*)..")
                .should()
                .beFreeOfCycles()
                .check(skein);
    }

    @Test
    void everyPackageOfTheServerIsInALayer() {
        classes()
                .that()
                .resideInAPackage(SERVER + ".*..")
                .should()
                .resideInAnyPackage(packagesOf(LAYERS))
                .check(skein);
    }

    @Test
    void aLayerUsesOnlyTheLayersBeforeIt() {
        for (int layer = 0; layer < LAYERS.size() - 1; layer++) {
            noClasses()
                    .that()
                    .resideInAnyPackage(packagesOf(LAYERS.subList(layer, layer + 1)))
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(packagesOf(LAYERS.subList(layer + 1, LAYERS.size())))
                            .or(resideInAPackage(SERVER)))
                    .check(skein);
        }
    }

    @Test
    void unaryCallsToOtherNodesGoThroughThePeerLayer() {
        DescribedPredicate<JavaMethodCall> startsACall = DescribedPredicate.describe(
                "it starts a gRPC call",
                call -> call.getName().matches("new\\w*Stub|newCall")
                        && !call.getOrigin().getName().equals("interceptCall"));
        noClasses()
                .that()
                .resideInAPackage(SERVER + "..")
                .and()
                .resideOutsideOfPackages(SERVER + ".peer", SERVER + ".cluster.discovery")
                .and()
                .haveNameNotMatching(".*\\.(" + STREAMS + ")(\\$.*)?")
                .should()
                .callMethodWhere(startsACall)
                .check(skein);
    }

    @Test
    void noClassesOfTheConfigurationOrTheGatewayFormACycle() {
        slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return resideInAnyPackage(packagesOf(List.of("config", "gateway")))
                                        .test(type)
                                ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "source files";
                    }
                })
                .should()
                .beFreeOfCycles()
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
    void theGatewayNeverSeesTheOtherFrontEnd() {
        noClasses()
                .that()
                .resideInAPackage("dev.skein.server.gateway..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("dev.skein.server.grpc..")
                .check(skein);
    }

    @Test
    void theCoreKnowsOnlyTheJdkAndCommonsIoOutsideItsTlsPackage() {
        classes()
                .that()
                .resideInAPackage("dev.skein.core..")
                .and()
                .resideOutsideOfPackage("dev.skein.core.tls")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "dev.skein.core..",
                        "java..",
                        "javax.net.ssl..",
                        "org.jspecify.annotations..",
                        "org.apache.commons.io..")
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
    void theIndexOfOldFeatureLevelsStaysInTheLegacyClasses() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.shard\\.\\w+\\.(Legacy\\w+|RunBlock)(\\$.*)?")
                .should()
                .dependOnClassesThat(name("dev.skein.replication.shard.channel.RunBlock"))
                .check(skein);
    }

    @Test
    void theClientAndBackupDependOnTheWireAndTheCoreOnly() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.skein.client..", "dev.skein.backup..")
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

    private static String[] packagesOf(List<String> layers) {
        return layers.stream().map(layer -> SERVER + "." + layer + "..").toArray(String[]::new);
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
