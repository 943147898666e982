// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.house;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectStore;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Which code may know which. No exclusions: a rule that does not fit is changed here, with a
/// reason, for everybody.
class ArchitectureTest {
    private static final List<String> MODULES =
            List.of(
                    "objectstore",
                    "manifest",
                    "archiver",
                    "recovery",
                    "broker",
                    "admin",
                    "console",
                    "cli");
    private static final List<String> BROKER =
            List.of(
                    "server",
                    "metrics",
                    "feature",
                    "service",
                    "cluster",
                    "disk",
                    "http",
                    "api",
                    "quota",
                    "authorizer",
                    "transactions",
                    "share",
                    "coordinator",
                    "peers",
                    "metadata",
                    "read",
                    "cold",
                    "shard",
                    "write",
                    "state",
                    "raft",
                    "log",
                    "network",
                    "security",
                    "audit",
                    "config",
                    "memory");

    private static JavaClasses varve;

    @BeforeAll
    static void read() {
        varve =
                new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        // Tests of other modules that are on this one's class path.
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .importPackages("io.varve");
    }

    @TestFactory
    List<DynamicTest> modulesDependInOneDirection() {
        return MODULES.stream()
                .map(module ->
                        DynamicTest.dynamicTest(
                                module,
                                () ->
                                        noClasses()
                                                .that()
                                                .resideInAPackage("io.varve." + module + "..")
                                                .should()
                                                .dependOnClassesThat(
                                                        resideInAnyPackage(above(module)))
                                                .because(
                                                        "the direction is cli > console > admin > broker > archiver, recovery > manifest > object-store: name a port here and implement it above")
                                                .check(varve)))
                .toList();
    }

    private static String[] above(String module) {
        List<String> above =
                MODULES.subList(MODULES.indexOf(module) + 1, MODULES.size()).stream().toList();
        if (module.equals("recovery")) {
            above = List.of("broker", "admin", "console", "cli", "archiver");
        }
        return above.isEmpty()
                ? new String[] {"no.such.package"}
                : above.stream().map(name -> "io.varve." + name + "..").toArray(String[]::new);
    }

    @TestFactory
    List<DynamicTest> brokerPackagesDependInOneDirection() {
        return BROKER.stream()
                .skip(1)
                .map(name ->
                        DynamicTest.dynamicTest(
                                name,
                                () ->
                                        noClasses()
                                                .that()
                                                .resideInAPackage("io.varve.broker." + name + "..")
                                                .should()
                                                .dependOnClassesThat(
                                                        resideInAnyPackage(
                                                                BROKER
                                                                        .subList(
                                                                                0,
                                                                                BROKER.indexOf(
                                                                                        name))
                                                                        .stream()
                                                                        .map(left ->
                                                                                "io.varve.broker."
                                                                                        + left
                                                                                        + "..")
                                                                        .toArray(String[]::new)))
                                                .because(
                                                        "a package of the broker imports only what stands to its right in docs/ARCHITECTURE.md: name a port in the lower package")
                                                .check(varve)))
                .toList();
    }

    @Test
    void everyPackageOfTheBrokerHasItsPlace() {
        classes()
                .that()
                .resideInAPackage("io.varve.broker..")
                .should()
                .resideInAnyPackage(
                        BROKER.stream()
                                .map(name -> "io.varve.broker." + name + "..")
                                .toArray(String[]::new))
                .because(
                        "the order of packages is the architecture: give a new one its place there")
                .check(varve);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.varve.(*).(*)..")
                .should()
                .beFreeOfCycles()
                .because("two packages that need each other are one, or need a third")
                .check(varve);
    }

    @Test
    void noFeatureKnowsAnother() {
        slices().matching("io.varve.broker.feature.(*)..")
                .should()
                .notDependOnEachOther()
                .because("what two features need belongs below both")
                .check(varve);
    }

    @Test
    void theWiringKnowsOnlyTheServiceOfEachFeature() {
        noClasses()
                .that()
                .resideInAPackage("io.varve.broker..")
                .and()
                .resideOutsideOfPackage("io.varve.broker.feature..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.varve.broker.feature..")
                                .and(DescribedPredicate.not(nameMatching(".*Service(\\$Core)?"))))
                .because("a feature is one folder and one line in the list of services")
                .check(varve);
    }

    @Test
    void everyWrapperOfAStoreForwardsWhatItDoesNotChange() {
        classes()
                .that()
                .implement(ObjectStore.class)
                .and()
                .haveNameNotMatching(".*\\.(S3|Azure|Gcs|File|Memory)ObjectStore")
                .should()
                .beAssignableTo(ForwardingObjectStore.class)
                .because("otherwise it drops the abilities that a store gains later")
                .check(varve);
        assertThat(ObjectStore.class.getMethods())
                .allSatisfy(method ->
                        assertThat(
                                        ForwardingObjectStore.class
                                                .getMethod(
                                                        method.getName(),
                                                        method.getParameterTypes())
                                                .getDeclaringClass())
                                .isEqualTo(ForwardingObjectStore.class));
    }

    @Test
    void ratisIsKnownInOnePackage() {
        onlyIn("org.apache.ratis..", "io.varve.broker.raft..", "go through RaftNode and its ports");
    }

    @Test
    void nettyIsKnownInOnePackage() {
        onlyIn(
                "io.netty..",
                "io.varve.broker.network..",
                "hand over ByteBuffers and Kafka's records");
    }

    @Test
    void caffeineIsKnownWhereThingsAreCached() {
        // Two remember names of groups for a short time, and one serves a single plan.
        noClasses()
                .that()
                .resideOutsideOfPackage("io.varve.broker.cold..")
                .and()
                .doNotHaveSimpleName("RemovedMembers")
                .and()
                .doNotHaveSimpleName("GroupCorrections")
                .and()
                .doNotHaveSimpleName("ReadOnce")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.github.benmanes.caffeine..")
                .because("records have one cache, with one bound: ask the cold tier")
                .check(varve);
    }

    @Test
    void parquetIsKnownInOnePackage() {
        onlyIn("org.apache.parquet..", "io.varve.parquet..", "go through TableFormat");
    }

    @Test
    void theParquetModuleIsFoundAtRunTimeOnly() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.varve.parquet..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.varve.parquet..")
                .because("no command but an audit with tables may load it: use TableFormat")
                .check(varve);
    }

    @Test
    void amazonsSdkIsKnownInOnePackage() {
        onlyIn(
                "software.amazon.awssdk..",
                "io.varve.objectstore.s3..",
                "go through ObjectStore, and its errors");
    }

    @Test
    void azuresSdkIsKnownInOnePackage() {
        onlyIn(
                "com.azure..",
                "io.varve.objectstore.azure..",
                "go through ObjectStore, and its errors");
    }

    @Test
    void googlesSdkIsKnownInOnePackage() {
        for (String part : List.of("com.google.api..", "com.google.auth..", "com.google.cloud..")) {
            onlyIn(part, "io.varve.objectstore.gcs..", "go through ObjectStore, and its errors");
        }
    }

    @Test
    void picocliIsKnownInTheCommandLineOnly() {
        onlyIn("picocli..", "io.varve.cli..", "logic belongs below the commands");
    }

    @Test
    void theLanguageOfTheBucketKnowsNoThreads() {
        noClasses()
                .that()
                .resideInAPackage("io.varve.manifest..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("java.util.concurrent..")
                .because(
                        "formats are values and functions: schedules belong to archiver and broker")
                .check(varve);
    }

    @Test
    void nobodySleeps() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.varve.cli..")
                .should()
                .callMethod(Thread.class, "sleep", long.class)
                .orShould()
                .callMethod(Thread.class, "sleep", java.time.Duration.class)
                .because("wait for the event, with a bound, or take a timer by constructor")
                .check(varve);
    }

    @Test
    void timeComesByConstructor() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.varve.broker.server..", "io.varve.cli..", "io.varve.objectstore")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(java.time.Instant.class, "now")
                .orShould()
                .callMethod(java.time.Clock.class, "systemUTC")
                .orShould()
                .callMethod(java.time.InstantSource.class, "system")
                .because("take an InstantSource: a test must be able to turn the clock")
                .check(varve);
    }

    @Test
    void randomnessComesByConstructor() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.varve.broker.server..", "io.varve.cli..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.concurrent.ThreadLocalRandom")
                .orShould()
                .callMethod(Math.class, "random")
                .because("take a RandomGenerator: a test must be able to replay")
                .check(varve);
    }

    @Test
    void numbersAndCasesAreTheSameInEveryLocale() {
        noClasses()
                .should()
                .callMethodWhere(dependsOnTheDefaultLocale())
                .orShould()
                .callConstructorWhere(dependsOnTheDefaultLocale())
                .because(
                        "a machine reads them, if only in a file name: give Locale.ROOT, and use java.time instead of java.text")
                .check(varve);
    }

    private static DescribedPredicate<JavaCall<?>> dependsOnTheDefaultLocale() {
        Map<String, Set<String>> methods =
                Map.of(
                        "java.lang.String",
                        Set.of("format", "formatted", "toLowerCase", "toUpperCase"),
                        "java.io.PrintStream",
                        Set.of("format", "printf"),
                        "java.io.PrintWriter",
                        Set.of("format", "printf"),
                        "java.util.Formatter",
                        Set.of("<init>"),
                        "java.util.Scanner",
                        Set.of("<init>"),
                        "java.time.format.DateTimeFormatter",
                        Set.of("ofPattern"),
                        "java.time.format.DateTimeFormatterBuilder",
                        Set.of("toFormatter"));
        return DescribedPredicate.describe(
                "depends on the default locale",
                call -> {
                    String owner = call.getTargetOwner().getName();
                    return (methods.getOrDefault(owner, Set.of()).contains(call.getName())
                                    || (owner.startsWith("java.text.") && owner.endsWith("Format")))
                            && call.getTarget().getRawParameterTypes().stream()
                                    .noneMatch(type -> type.isEquivalentTo(Locale.class));
                });
    }

    @Test
    void noPackageIsNamedForNothing() {
        noClasses()
                .should()
                .resideInAnyPackage(
                        "..util..", "..common..", "..helper..", "..impl..", "..manager..")
                .because("a name says what is in the room")
                .check(varve);
    }

    private static void onlyIn(String library, String room, String instead) {
        noClasses()
                .that()
                .resideOutsideOfPackage(room)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .because(library + " is known in " + room + " only: " + instead)
                .check(varve);
    }
}
