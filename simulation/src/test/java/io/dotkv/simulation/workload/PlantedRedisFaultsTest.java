package io.dotkv.simulation.workload;

import static java.util.function.UnaryOperator.identity;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.Run;
import io.dotkv.simulation.RunOptions;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.ResetCounter;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of the Redis clients can fail: each finds the fault that is planted for it. */
@Tag("simulation")
@Tag("soak")
class PlantedRedisFaultsTest {

    record Planted(String fault, String check, FaultHooks hooks, RunOptions.Workload workload) {
        Planted(String fault, String check, FaultHooks hooks) {
            this(fault, check, hooks, RunOptions.Workload.REDIS);
        }

        @Override
        public String toString() {
            return fault;
        }
    }

    static Stream<Planted> faults() {
        return Stream.of(
                new Planted(
                        "a home draws numbers alone",
                        "OneHomeAtATime",
                        withoutMajority(false),
                        RunOptions.Workload.TICKETS),
                new Planted(
                        "a home commits alone",
                        "CommandsAreLinearizable",
                        withoutMajority(true),
                        RunOptions.Workload.ORDER),
                new Planted(
                        "conditions are ignored",
                        "StrictCommandsAreLinearizable",
                        WorkloadFaults.proposals(
                                all -> new Transaction(List.of(), all.changes()), identity(), identity())),
                new Planted(
                        "increments are lost",
                        "CommandsMerge",
                        commands(right -> right.verb().name().equals("incr")
                                ? Command.of(Verbs.named("decr"), right.key())
                                : right)),
                new Planted(
                        "a string is lost",
                        "StringsHaveSuccessors",
                        commands(right -> right.verb().name().equals("set") && isOfString(right)
                                ? Command.of(Verbs.named("del"), right.key())
                                : right)),
                new Planted(
                        "a deleted string stays",
                        "StringsHaveSuccessors",
                        commands(right -> right.verb().name().equals("getdel")
                                ? Command.of(Verbs.named("get"), right.key())
                                : right)),
                new Planted(
                        "an increment counts negatively",
                        "CountersStayPositive",
                        commands(right -> right.equals(Command.of(Verbs.named("incr"), Key.of(ResetCounter.KEY)))
                                ? Command.of(Verbs.named("decr"), right.key())
                                : right)),
                new Planted(
                        "a lock has two winners",
                        "CalmCommandsAreLinearizable",
                        commands(right -> right.verb().name().equals("set") && !isOfString(right)
                                ? Command.of(
                                        Verbs.named("set"),
                                        right.key(),
                                        right.arguments().getFirst())
                                : right)),
                new Planted(
                        "a delete leaves the rows",
                        "DeletedCollectionsLeaveNothing",
                        commands(right -> right.verb().name().equals("del")
                                ? Command.of(Verbs.named("exists"), right.key())
                                : right)));
    }

    static Stream<Planted> faultsOfDatabases() {
        return Stream.of(
                replacing(
                        "an append trims the stream",
                        "StreamsMerge",
                        "xadd",
                        right -> new Command(
                                right.verb(),
                                right.key(),
                                Stream.concat(Stream.of("maxlen", "3").map(Bytes::utf8), right.arguments().stream())
                                        .toList())),
                replacing(
                        "an acknowledgement skips entries",
                        "StreamsMerge",
                        "xack",
                        right -> Command.of(
                                Verbs.named(".xgroup-setid"),
                                right.key(),
                                right.arguments().getFirst(),
                                Bytes.utf8("$"))),
                replacing(
                        "a field takes its hash with it",
                        "FieldsExpireAlone",
                        "hpexpire",
                        right -> Command.of(
                                Verbs.named("pexpire"),
                                right.key(),
                                right.arguments().getFirst())),
                replacing(
                        "increments go to database 0",
                        "DatabasesStayApart",
                        "incr",
                        right -> Command.of(Verbs.named("incr"), new Key(DatabaseKeys.nameOf(right.key())))));
    }

    static Stream<Planted> faultsOfRegionalPrograms() {
        return Stream.of(
                new Planted(
                        "a trim by id spares no entry",
                        "TrimsSpareUndeliveredEntries",
                        commands(right -> right.verb().name().equals(".xtrim")
                                ? Command.of(
                                        Verbs.named(".xtrim"),
                                        right.key(),
                                        Bytes.utf8("0"),
                                        Bytes.utf8("maxlen"),
                                        Bytes.utf8("1"))
                                : right),
                        RunOptions.Workload.REGIONAL),
                inRegional(
                        "a reset takes nothing",
                        "ResetsTakeWhatTheySaw",
                        "getdel",
                        right -> Command.of(Verbs.named("get"), right.key())),
                inRegional(
                        "a limit gets no expiry",
                        "RateLimitsEnd",
                        "pexpire",
                        right -> Command.of(Verbs.named("exists"), right.key())),
                inRegional(
                        "a session gets no expiry",
                        "KeysEndAsAWhole",
                        "pexpire",
                        right -> Command.of(Verbs.named("exists"), right.key())));
    }

    /**
     * A home does not wait for the other replicas. Unless it {@code sends} its batches, they get them only by pulls.
     */
    private static FaultHooks withoutMajority(boolean sends) {
        return new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return caller.equals(node)
                        ? real
                        : new TamperedStorage(real).on(BatchCall.Replicate.class, call -> {
                            if (sends) {
                                var _ = real.call(call);
                            }
                            return BatchFaults.acknowledged(call);
                        });
            }
        };
    }

    private static Planted inRegional(String fault, String check, String verb, UnaryOperator<Command> instead) {
        return new Planted(fault, check, replacing(fault, check, verb, instead).hooks, RunOptions.Workload.REGIONAL);
    }

    private static boolean isOfString(Command command) {
        return command.key().bytes().startsWith(Bytes.utf8("string"));
    }

    private static Planted replacing(String fault, String check, String verb, UnaryOperator<Command> instead) {
        return new Planted(
                fault,
                check,
                commands(right -> right.verb().name().equals(verb) ? instead.apply(right) : right),
                RunOptions.Workload.DATABASES);
    }

    /** Each storage runs other commands than it is asked to. */
    static FaultHooks commands(UnaryOperator<Command> instead) {
        return new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(
                                Requests.Execute.class,
                                call -> real.call(new Requests.Execute(
                                        call.placement(),
                                        call.requests().stream()
                                                .map(each ->
                                                        each instanceof Command command ? instead.apply(command) : each)
                                                .toList(),
                                        call.id(),
                                        call.holder(),
                                        call.instantMillis(),
                                        call.mode(),
                                        call.deadlineNanos(),
                                        call.ticket())));
            }
        };
    }

    @ParameterizedTest
    @MethodSource({"faults", "faultsOfDatabases", "faultsOfRegionalPrograms"})
    @Tag("planted")
    void everyPlantedFaultIsFound(Planted planted) {
        RunOptions options =
                RunOptions.defaults().withNodes(3).with(planted.workload).withFittings(planted.hooks);
        PlantedSeeds.of(PlantedRedisFaultsTest.class)
                .assertFound(
                        planted.fault,
                        30,
                        seed -> Run.of(seed, options).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(planted.check)));
    }
}
