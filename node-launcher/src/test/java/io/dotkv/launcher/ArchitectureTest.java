package io.dotkv.launcher;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.FileWriter;
import java.io.RandomAccessFile;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Which module may know which, and what the cores may not call. A rule that matches no class fails. */
class ArchitectureTest {
    /** What may know gRPC and its messages. */
    private static final String[] ADAPTERS = {
        "io.dotkv..grpc..",
        "io.dotkv.proto..",
        "io.dotkv.wire..",
        "io.dotkv.tls..",
        "io.dotkv.client..",
        "io.dotkv.cli..",
        "io.dotkv.bench..",
        "io.dotkv.server..",
        "io.dotkv.security..",
        "io.dotkv.telemetry..",
        "io.dotkv.launcher..",
    };

    /**
     * The shells: everything that holds a thread, a clock, a file or a socket. A package not listed here is a core, and
     * gets time, randomness and effects from outside.
     */
    private static final String[] SHELLS = Stream.concat(
                    Stream.of(ADAPTERS),
                    Stream.of(
                            "io.dotkv..system..",
                            "io.dotkv.storage.identity..",
                            "io.dotkv.storage.api.provider..",
                            "io.dotkv.engine.."))
            .toArray(String[]::new);

    private static final JavaClasses EVERYTHING = MainCode.ALL;

    private static final DescribedPredicate<JavaClass> CORES =
            resideInAPackage("io.dotkv..").and(not(resideInAnyPackage(SHELLS))).as("core packages");

    /** To pass an interruption on is no use of threads. */
    private static final DescribedPredicate<JavaCall<?>> STARTS_OR_STOPS_A_THREAD = DescribedPredicate.describe(
            "creates, starts or stops a thread",
            call -> call.getTargetOwner().isEquivalentTo(Thread.class)
                    && !Set.of("currentThread", "interrupt", "isInterrupted").contains(call.getName()));

    private static final int MOST_PARAMETERS = 5;
    private static final Set<String> HASHED = Set.of("java.util.HashMap", "java.util.HashSet");
    private static final Set<String> CAN_BE_HASHED =
            Set.of("java.util.HashMap", "java.util.HashSet", "java.util.Map", "java.util.Set");
    private static final Set<String> ITERATES =
            Set.of("entrySet", "forEach", "iterator", "keySet", "stream", "toArray", "values");

    static Stream<Arguments> modules() {
        return Stream.of(
                Arguments.of("kernel", List.of()),
                Arguments.of("wire", List.of("kernel", "proto")),
                Arguments.of("storage", List.of("kernel", "proto", "wire")),
                Arguments.of("engine", List.of("kernel", "storage.api")),
                Arguments.of("gossip", List.of("kernel", "proto", "wire")),
                Arguments.of("cluster", List.of("kernel", "proto", "wire", "gossip")),
                Arguments.of("replication", List.of("kernel", "proto", "wire", "cluster", "storage")),
                Arguments.of("node", List.of("kernel", "storage", "gossip", "cluster", "replication")),
                Arguments.of("simulation", List.of("kernel", "storage", "gossip", "cluster", "replication", "node")));
    }

    @ParameterizedTest
    @MethodSource("modules")
    void arrowsPointDownOnly(String module, List<String> below) {
        String[] known = Stream.concat(Stream.of(module), below.stream())
                .map(name -> "io.dotkv." + name + "..")
                .toArray(String[]::new);
        check(classes()
                .that()
                .resideInAPackage("io.dotkv." + module + "..")
                .should()
                .onlyDependOnClassesThat(not(resideInAPackage("io.dotkv..")).or(resideInAnyPackage(known)))
                .because("a module knows only the modules below it: " + below));
    }

    @Test
    void onlyAdaptersAndTheLauncherKnowGrpcAndMessages() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ADAPTERS)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc..", "com.google.protobuf..", "io.dotkv.proto..")
                .because("messages never travel inward"));
    }

    @Test
    void coresHaveNoClock() {
        check(noClasses()
                .that(CORES)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(java.time.Instant.class, "now")
                .orShould()
                .callMethod(CompletableFuture.class, "orTimeout", long.class, TimeUnit.class)
                .orShould()
                .callMethod(CompletableFuture.class, "completeOnTimeout", Object.class, long.class, TimeUnit.class)
                .because("time is an argument"));
    }

    @Test
    void coresHaveNoDefaultRandomness() {
        check(noClasses()
                .that(CORES)
                .should()
                .callMethod(Math.class, "random")
                .orShould()
                .callMethod(UUID.class, "randomUUID")
                .orShould()
                .dependOnClassesThat(belongToAnyOf(
                        ThreadLocalRandom.class, java.util.Random.class, java.security.SecureRandom.class))
                .because("randomness is a seeded generator passed in"));
    }

    @Test
    void coresHaveNoThreads() {
        check(noClasses()
                .that(CORES)
                .should()
                .callCodeUnitWhere(STARTS_OR_STOPS_A_THREAD)
                .orShould()
                .dependOnClassesThat(belongToAnyOf(java.util.concurrent.Executors.class, java.util.Timer.class))
                .because("a core runs on the scheduler it is given"));
    }

    @Test
    void coresHaveNoFilesAndNoSockets() {
        check(noClasses()
                .that(CORES)
                .should()
                .dependOnClassesThat(belongToAnyOf(
                                File.class,
                                FileInputStream.class,
                                FileOutputStream.class,
                                FileReader.class,
                                FileWriter.class,
                                RandomAccessFile.class)
                        .or(resideInAnyPackage("java.nio.file..", "java.nio.channels..", "java.net.."))
                        .as("files and sockets"))
                .because("effects are carried out by shells"));
    }

    @Test
    void constructorsOfCoresAreNarrow() {
        List<String> wide = EVERYTHING.stream()
                .filter(CORES)
                .filter(type -> !type.isRecord() && !type.isEnum() && !type.isAnonymousClass())
                .flatMap(type -> type.getConstructors().stream())
                .filter(constructor -> constructor.getRawParameterTypes().size() > MOST_PARAMETERS)
                .map(JavaConstructor::getFullName)
                .toList();
        assertThat(wide)
                .as("constructors with more than %d parameters", MOST_PARAMETERS)
                .isEmpty();
    }

    /** The order of hash maps and sets depends on the process. A map whose order can show is a linked or sorted one. */
    @Test
    void coresDoNotIterateInHashOrder() {
        List<String> found = EVERYTHING.stream()
                .filter(CORES)
                .flatMap(type -> {
                    boolean isHashing = type.getConstructorCallsFromSelf().stream()
                            .anyMatch(call ->
                                    HASHED.contains(call.getTargetOwner().getName()));
                    return type.getMethodCallsFromSelf().stream()
                            .filter(call ->
                                    CAN_BE_HASHED.contains(call.getTargetOwner().getName()))
                            .filter(call -> call.getName().equals("copyOf")
                                    || (isHashing && ITERATES.contains(call.getName())));
                })
                .map(JavaCall::getDescription)
                .sorted()
                .toList();
        assertThat(found).isEmpty();
    }

    @Test
    void nothingIsNamedAfterNothing() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.dotkv.proto..")
                .should()
                .haveNameMatching("io\\.dotkv\\.(.*\\.)?(util|utils|common|helper|helpers|misc)\\..*")
                .orShould()
                .haveNameMatching("io\\.dotkv\\.[^$]*(Util|Utils|Helper|Manager|Impl)")
                .because("a helper lives beside its only user, or is a well-named type"));
    }

    private static void check(ArchRule rule) {
        rule.check(EVERYTHING);
    }
}
