package io.dotkv.launcher;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Map.entry;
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
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Which module may know which, and what the cores may not call. A rule that matches no class fails. */
class ArchitectureTest {
    /** What may know gRPC and its messages. */
    private static final String[] ADAPTERS = {
        "io.dotkv..grpc..",
        "io.dotkv.proto..",
        "io.dotkv.net..",
        "io.dotkv.wire..",
        "io.dotkv.tls..",
        "io.dotkv.client..",
        "io.dotkv.cli..",
        "io.dotkv.bench..",
        "io.dotkv.transfer..",
        "io.dotkv.demo..",
        "io.dotkv.bus..",
        "io.dotkv.server..",
        "io.dotkv.security..",
        "io.dotkv.telemetry..",
        "io.dotkv.http..",
        "io.dotkv.console..",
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
                            "io.dotkv.discovery..",
                            "io.dotkv.kubernetes..",
                            "io.dotkv.simulation.cli..",
                            "io.dotkv.testkit..",
                            "io.dotkv.redis.port..",
                            "io.dotkv.redis.connection..",
                            "io.dotkv.redis.script..",
                            "io.dotkv.engine.journal",
                            "io.dotkv.engine.journal.disk..",
                            "io.dotkv.engine.rocksdb.."))
            .toArray(String[]::new);

    /** These engines have one package each. Only the classes that touch files or threads are shells. */
    private static final String SHELLS_OF_ENGINES = "io\\.dotkv\\.engine\\."
            + "(log\\.(LogProvider|FolderCopies)|memory\\.(MemoryProvider|OffHeapEngine|Dump|Epoch))(\\$.*)?";

    private static final JavaClasses EVERYTHING = MainCode.ALL;

    private static final List<Path> SOURCES =
            Repository.files(path -> path.toString().matches(".*/src/main/java/io/dotkv/.*\\.java"));

    private static final DescribedPredicate<JavaClass> CORES = resideInAPackage("io.dotkv..")
            .and(not(resideInAnyPackage(SHELLS)))
            .and(not(nameMatching(SHELLS_OF_ENGINES)))
            .as("core packages");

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

    static final List<String> LAYERS = List.of("storage", "gossip", "cluster", "replication");

    /** What creates the implementations of layers. {@code node} is the package of {@code NodeAssembly}. */
    private static final String COMPOSERS = "launcher kubernetes node simulation";

    /** For each package of a module, which others it may know. */
    private static final Map<String, String> BELOW = Map.ofEntries(
            entry("kernel", ""),
            entry("commands", "kernel"),
            entry("net", ""),
            entry("wire", "kernel commands proto net"),
            entry("tls", "kernel proto net wire"),
            entry("storage", "kernel commands proto net wire"),
            entry("gossip", "kernel proto net wire"),
            entry("cluster", "kernel proto net wire gossip"),
            entry("replication", "kernel commands proto net wire storage cluster"),
            entry("node", "kernel storage gossip cluster replication"),
            entry("engine.journal", "kernel storage"),
            entry("engine.rocksdb", "kernel storage engine.journal"),
            entry("engine.memory", "kernel storage engine.journal"),
            entry("engine.log", "kernel storage engine.journal engine.memory"),
            entry("client", "proto net"),
            entry("cli", "kernel commands proto net wire tls client"),
            entry("bench", "proto client cli"),
            entry("transfer", "kernel commands net client cli"),
            entry("demo", "kernel proto net server client cli"),
            entry("bus", "kernel commands proto net wire cluster"),
            entry("kubernetes", "kernel storage cluster replication"),
            entry("server", "kernel proto net wire tls"),
            entry("redis", "kernel commands proto net wire tls storage cluster replication bus server security"),
            entry("http", "kernel proto wire server"),
            entry("console", "server"),
            entry("discovery", "net wire tls"),
            entry("security", "kernel proto net wire tls cluster replication server"),
            entry(
                    "telemetry",
                    "kernel proto net wire tls storage gossip cluster replication server security client.admin.cluster"),
            entry(
                    "simulation",
                    "kernel commands storage gossip cluster replication bus redis node cli engine.journal engine.memory engine.log"),
            entry(
                    "launcher",
                    "kernel commands redis http console proto net wire tls storage gossip cluster replication node client cli bench transfer demo bus kubernetes server discovery security telemetry simulation"));

    /** They have only generated classes, a resource, or tests. */
    private static final Set<String> WITHOUT_MAIN_SOURCES =
            Set.of("proto", "node/logging", "node-tests", "system-tests");

    private static String[] packages(String names) {
        return Stream.of(names.strip().split(" ", -1))
                .map(name -> "io.dotkv." + name + "..")
                .toArray(String[]::new);
    }

    static Set<String> modules() {
        return Repository.all(
                Pattern.compile("<module>(.*)</module>"), Repository.text(Repository.ROOT.resolve("pom.xml")));
    }

    private static boolean isIn(Path source, String names) {
        return Stream.of(names.split(" ", -1))
                .anyMatch(name -> source.toString().contains("/java/io/dotkv/" + name.replace('.', '/') + "/"));
    }

    @ParameterizedTest
    @MethodSource("modules")
    void everyModuleHasARule(String module) {
        List<Path> sources = SOURCES.stream()
                .filter(source -> source.startsWith(Repository.ROOT.resolve(module)))
                .toList();
        assertThat(sources.isEmpty()).as("has no main sources").isEqualTo(WITHOUT_MAIN_SOURCES.contains(module));
        assertThat(sources)
                .as("sources in a package without a rule")
                .filteredOn(source -> !isIn(source, "testkit " + String.join(" ", BELOW.keySet())))
                .isEmpty();
    }

    /** It is built after this module, so only its sources are here. */
    @Test
    void theTestKitKnowsOnlyTheClientAndTheEmbeddedNode() {
        assertThat(SOURCES)
                .filteredOn(source -> isIn(source, "testkit"))
                .flatMap(source -> Repository.all(
                        Pattern.compile("import (?:static )?io\\.dotkv\\.(.*);"), Repository.text(source)))
                .isNotEmpty()
                .allMatch(type -> type.toString()
                        .matches("testkit\\..*|client\\.(?!internal).*|net\\..*|launcher\\.node\\.EmbeddedNode"));
    }

    static Set<String> ruled() {
        return new TreeSet<>(BELOW.keySet());
    }

    @ParameterizedTest
    @MethodSource("ruled")
    void arrowsPointDownOnly(String name) {
        check(classes()
                .that()
                .resideInAnyPackage(packages(name))
                .should()
                .onlyDependOnClassesThat(not(resideInAPackage("io.dotkv.."))
                        .or(resideInAnyPackage(packages(name + " " + BELOW.get(name)))))
                .because("a module knows only the modules below it"));
    }

    @ParameterizedTest
    @FieldSource("LAYERS")
    void othersKnowOnlyTheApiOfALayer(String layer) {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(packages(layer + " " + COMPOSERS))
                .should()
                .dependOnClassesThat(behindTheApiOf(layer))
                .because("only code that composes layers knows their implementations"));
    }

    @ParameterizedTest
    @FieldSource("LAYERS")
    void theApiOfALayerKnowsNothingElseOfIt(String layer) {
        check(noClasses()
                .that()
                .resideInAnyPackage(packages(layer + ".api"))
                .should()
                .dependOnClassesThat(behindTheApiOf(layer))
                .because("what it knew would be part of the surface"));
    }

    /** The compiler inlines constants, so that class files do not show whose they are. */
    @ParameterizedTest
    @FieldSource("LAYERS")
    void constantsBehindTheApiOfALayerAreNotImportedEither(String layer) {
        Pattern inner = Pattern.compile("import (static )?io\\.dotkv\\." + layer + "\\.(?!api\\.)");
        assertThat(SOURCES)
                .filteredOn(source -> isIn(source, layer + ".api") || !isIn(source, layer + " " + COMPOSERS))
                .isNotEmpty()
                .filteredOn(source -> inner.matcher(Repository.text(source)).find())
                .isEmpty();
    }

    private static DescribedPredicate<JavaClass> behindTheApiOf(String layer) {
        return resideInAnyPackage(packages(layer)).and(not(resideInAnyPackage(packages(layer + ".api"))));
    }

    @Test
    void commandsUseOnlyTheApiOfTheClient() {
        check(noClasses()
                .that()
                .resideInAnyPackage(packages("cli bench transfer"))
                .and()
                .haveNameNotMatching(".*\\.Floor.*")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.dotkv.client.internal..", "io.dotkv.proto..", "io.grpc..", "com.google.protobuf..")
                .because("what a command can do, a program must be able to do"));
    }

    @Test
    void onlyCommandsKnowPicocli() {
        check(classes()
                .that(DescribedPredicate.describe(
                        "know picocli",
                        (JavaClass type) -> type.getDirectDependenciesFromSelf().stream()
                                .anyMatch(
                                        used -> used.getTargetClass().getName().startsWith("picocli."))))
                .should()
                .resideInAnyPackage(packages("launcher cli bench transfer demo simulation.cli"))
                .because("other modules are given settings, not options"));
    }

    @Test
    void onlyAdaptersAndTheLauncherKnowGrpcAndMessages() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(ADAPTERS)
                // A topic of the bus names its space by an enum of the protos.
                .and()
                .resideOutsideOfPackage("io.dotkv.redis.pubsub")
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
