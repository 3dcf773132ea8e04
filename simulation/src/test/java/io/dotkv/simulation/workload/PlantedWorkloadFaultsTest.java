package io.dotkv.simulation.workload;

import static io.dotkv.simulation.workload.WorkloadFaults.instead;
import static io.dotkv.simulation.workload.WorkloadFaults.pages;
import static io.dotkv.simulation.workload.WorkloadFaults.promises;
import static io.dotkv.simulation.workload.WorkloadFaults.proposals;
import static io.dotkv.simulation.workload.WorkloadFaults.reply;
import static io.dotkv.simulation.workload.WorkloadFaults.with;
import static java.util.function.UnaryOperator.identity;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.simulation.Run;
import io.dotkv.simulation.RunOptions;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of strict keys, feeds and expiry can fail: each finds the faults that are planted for it. */
@Tag("simulation")
class PlantedWorkloadFaultsTest {
    private static final int SEEDS = 2_000;
    private static final String STRICT = "StrictKeysAreLinearizable";
    private static final String RETRIES = "RetriesCountOnce";
    private static final String FEEDS = "FeedsDeliverEverything";
    private static final String EXPIRY = "ValuesExpireOnTime";

    record Planted(String fault, String check, Supplier<FaultHooks> hooks) {
        @Override
        public String toString() {
            return fault;
        }
    }

    static Stream<Planted> ofAcceptors() {
        return Stream.of(
                new Planted(
                        "accepts ignore promises",
                        STRICT,
                        () -> instead(
                                PaxosCall.Accept.class,
                                (real, call, step) -> real.call(new Requests.Paxos(call))
                                        .thenApply(outcome ->
                                                outcome.map(reply -> new PaxosReply.Accepted(call.ballot()))))),
                new Planted(
                        "accepts store nothing",
                        STRICT,
                        () -> instead(
                                PaxosCall.Accept.class,
                                (real, call, step) -> real.call(new Requests.Paxos(with(
                                        call,
                                        call.ballot(),
                                        new PaxosCall.Accept(Row.EMPTY, step.deletedVersion())))))),
                new Planted(
                        "accepts are not waited for",
                        STRICT,
                        () -> instead(PaxosCall.Accept.class, (real, call, step) -> {
                            var _ = real.call(new Requests.Paxos(call));
                            return reply(new PaxosReply.Accepted(call.ballot()));
                        })),
                new Planted(
                        "prepares promise nothing",
                        STRICT,
                        () -> instead(
                                PaxosCall.Prepare.class,
                                (real, call, step) -> real.call(new Requests.Paxos(with(
                                                call,
                                                call.ballot().equals(PartitionBallot.NONE)
                                                        ? PartitionBallot.NONE
                                                        : PartitionBallot.floor(1),
                                                step)))
                                        .thenApply(outcome -> outcome.map(PaxosReply.Promised.class::cast)
                                                .map(p -> new PaxosReply.Promised(
                                                        p.ballot().max(call.ballot()),
                                                        p.row(),
                                                        p.clock(),
                                                        p.deletedVersion()))))),
                new Planted(
                        "promises have no rows",
                        STRICT,
                        () -> promises((call, p) -> call.ballot().equals(PartitionBallot.NONE)
                                ? p
                                : new PaxosReply.Promised(p.ballot(), Row.EMPTY, p.clock(), p.deletedVersion()))),
                new Planted(
                        "promises have no clocks",
                        STRICT,
                        () -> promises((call, p) ->
                                new PaxosReply.Promised(p.ballot(), p.row(), DotSet.EMPTY, p.deletedVersion()))),
                new Planted("one replica is read", STRICT, WorkloadFaults::oneReplicaIsRead));
    }

    static Stream<Planted> ofProposers() {
        return Stream.of(
                new Planted(
                        "one promise is enough",
                        STRICT,
                        () -> proposals(
                                identity(),
                                identity(),
                                all -> all.stream().limit(1).toList())),
                new Planted(
                        "receipts are not kept",
                        STRICT,
                        () -> proposals(
                                identity(),
                                id -> new TransactionId(id.client(), id.sequence(), id.firstOpen(), 1),
                                identity())),
                new Planted(
                        "a page lacks its receipts",
                        RETRIES,
                        () -> proposals(
                                all -> all.move().orElse(null) instanceof Transaction.Archive page
                                        ? Transaction.of(new Transaction.Archive(
                                                page.receipts().subList(0, 1)))
                                        : all,
                                identity(),
                                identity())),
                new Planted(
                        "conditions are ignored",
                        STRICT,
                        () -> proposals(all -> new Transaction(List.of(), all.changes()), identity(), identity())),
                new Planted(
                        "half of a batch is applied",
                        STRICT,
                        () -> proposals(
                                all -> new Transaction(
                                        all.conditions(),
                                        all.changes().stream().limit(1).toList()),
                                identity(),
                                identity())));
    }

    static Stream<Planted> ofFeedsAndExpiry() {
        return Stream.of(
                new Planted(
                        "deletes are not delivered",
                        FEEDS,
                        () -> pages(page -> new FeedPage(
                                page.partition(),
                                page.isResync(),
                                page.changes().stream()
                                        .filter(change -> change.wallMillis() != 0
                                                || !change.row().leaves().isEmpty())
                                        .toList(),
                                page.position()))),
                new Planted(
                        "a resync is not said",
                        FEEDS,
                        () -> pages(page -> new FeedPage(page.partition(), false, page.changes(), page.position()))),
                new Planted(
                        "events are skipped",
                        FEEDS,
                        () -> pages(page -> new FeedPage(
                                page.partition(),
                                page.isResync(),
                                page.changes().stream()
                                        .filter(change -> change.wallMillis() % 50 != 1)
                                        .toList(),
                                page.position()))),
                new Planted(
                        "events are reordered",
                        FEEDS,
                        () -> pages(page -> new FeedPage(
                                page.partition(),
                                page.isResync(),
                                page.changes().reversed(),
                                page.position()))),
                new Planted(
                        "a resync has no cause",
                        FEEDS,
                        () -> pages(page -> new FeedPage(
                                page.partition(),
                                page.isResync() || page.changes().stream().anyMatch(each -> each.wallMillis() != 0),
                                page.changes(),
                                page.position()))),
                new Planted("events behind a gap are not waited for", FEEDS, WorkloadFaults::gapsAreNotWaitedFor),
                new Planted("causal order is ignored", FEEDS, WorkloadFaults::causalOrderIsIgnored),
                new Planted("values expire late", EXPIRY, () -> WorkloadFaults.expiryIsShifted(5_000)),
                new Planted("values expire early", EXPIRY, () -> WorkloadFaults.expiryIsShifted(-5_000)));
    }

    @ParameterizedTest
    @MethodSource({"ofAcceptors", "ofProposers", "ofFeedsAndExpiry"})
    @Tag("planted")
    void everyPlantedFaultIsFound(Planted planted) {
        RunOptions options = RunOptions.defaults()
                .withNodes(3)
                .with(
                        List.of(STRICT, RETRIES).contains(planted.check)
                                ? RunOptions.Workload.STRICT
                                : RunOptions.Workload.FEEDS);
        PlantedSeeds.of(PlantedWorkloadFaultsTest.class)
                .assertFound(
                        planted.fault,
                        SEEDS,
                        seed -> Run.of(seed, options.withFittings(planted.hooks.get())).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals(planted.check)));
    }
}
