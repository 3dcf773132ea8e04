package io.dotkv.storage.race;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.dotkv.kernel.testkit.Soak;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ManagedStrategyGuarantee;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;
import org.jspecify.annotations.Nullable;

/**
 * Some threads that run side by side, and what must hold when all have ended. Lincheck's model checker tries their
 * interleavings, those with the fewest switches of threads first, and prints the trace of one that fails.
 */
record Race(List<Runnable> threads, Runnable check) {
    /** These packages have no state that threads share, so a switch inside them would show nothing new. */
    private static final ManagedStrategyGuarantee VALUES =
            classes("kernel.", "commands.", "storage.api.").allMethods().ignore();

    /** Lincheck makes its test objects by reflection, so the race reaches them through this field. */
    private static Supplier<Race> explored = () -> new Race(List.of(), () -> {});

    /**
     * @param interleavings how many the short form tries at most. The long form tries ten times as many
     * @param race sets up a new state for each interleaving
     */
    static synchronized void explore(int interleavings, Supplier<Race> race, ManagedStrategyGuarantee... guarantees) {
        explored = race;
        ModelCheckingOptions options = modelChecker()
                .iterations(0)
                .invocationsPerIteration(Soak.size(interleavings, 10 * interleavings))
                .addCustomScenario(scenarioOf(race.get().threads.size()))
                .verifier(EpsilonVerifier.class)
                .minimizeFailedScenario(false)
                .addGuarantee(
                        forClasses(Race.class.getName()).methods("runCheck").ignore());
        List.of(guarantees).forEach(options::addGuarantee);
        options.check(Run.class);
    }

    /** The first interleaving instruments many classes, which Lincheck would take for a hang on a busy machine. */
    static ModelCheckingOptions modelChecker() {
        return new ModelCheckingOptions()
                .invocationTimeout$lincheck(TimeUnit.MINUTES.toMillis(5))
                .addGuarantee(VALUES);
    }

    /** Lincheck does not follow this method, since only one thread is left. */
    private void runCheck() {
        check.run();
    }

    /** The classes whose names, without {@code io.dotkv.}, begin with one of these texts. */
    static ManagedStrategyGuarantee.MethodBuilder classes(String... beginnings) {
        // Lincheck asks at each call of a method.
        Map<String, Boolean> known = new ConcurrentHashMap<>();
        return forClasses((String name) -> known.computeIfAbsent(
                name, _ -> Stream.of(beginnings).anyMatch(beginning -> name.startsWith("io.dotkv." + beginning))));
    }

    private static ExecutionScenario scenarioOf(int threads) {
        try {
            Method run = Run.class.getMethod("run", int.class);
            List<List<Actor>> actors = IntStream.range(0, threads)
                    .mapToObj(thread -> List.of(new Actor(run, List.of(thread))))
                    .toList();
            return new ExecutionScenario(List.of(), actors, List.of(), null);
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }

    /** One interleaving. */
    public static final class Run {
        private final Race race = explored.get();
        private @Nullable Throwable thrown;

        /** Lincheck would take an exception for a result, so it is kept for the check. */
        public void run(int thread) {
            try {
                race.threads.get(thread).run();
            } catch (RuntimeException | AssertionError e) {
                thrown = e;
            }
        }

        @Validate
        public void check() {
            if (thrown != null) {
                throw new AssertionError("a thread has failed", thrown);
            }
            race.runCheck();
        }
    }
}
