package io.dotkv.simulation.takeover;

import static io.dotkv.simulation.takeover.Odds.MILLI;

import com.google.common.primitives.Ints;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.commit.ReceiptSearch;
import io.dotkv.replication.epoch.EpochVerdict;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One command of a client, as {@code PendingCommands} coordinates it. It uses those of its keys that share a home. */
final class ModelCommand {
    final ModelProcess process;
    final int number;
    boolean isAnswered;
    boolean isFromReceipt;

    private final TakeoverWorld world;
    private final List<Ledger.Cell> cells;
    private final PartitionId first;
    private final boolean writes;
    private final int before;
    private final long deadlineNanos;

    ModelCommand(ModelProcess process, int number, List<Ledger.Cell> cells, boolean writes, long timeoutNanos) {
        this.process = process;
        this.world = process.world;
        this.number = number;
        this.cells = cells;
        this.first = cells.getFirst().partition();
        this.writes = writes;
        this.before = world.ledger.last();
        this.deadlineNanos = process.monotonicNanos() + timeoutNanos;
    }

    void attempt() {
        if (process.monotonicNanos() - deadlineNanos >= 0) {
            return;
        }
        Homes homes = process.homes;
        Topology topology = process.topology();
        ReplicaClient home = homes.usable(topology, first);
        if (home == null) {
            process.scheduler.schedule(this::attempt, world.odds.nanosUpTo(200));
            return;
        }
        List<Ledger.Cell> used = cells.stream()
                .filter(cell -> home.equals(homes.usable(topology, cell.partition())))
                .toList();
        CallTicket ticket = writes && !home.isOwn()
                ? homes.tickets().next(topology, homes.epochOf(used.getFirst().partition()))
                : null;
        ModelHome.Call call = new ModelHome.Call(
                number,
                used,
                used.stream().map(cell -> homes.epochOf(cell.partition())).toList(),
                topology.placement(),
                ticket);
        ModelLink link = (ModelLink) home.storage();
        if (writes) {
            world.then(send(link, call, ModelHome::write), outcome -> wrote(ticket, outcome));
        } else {
            world.then(send(link, call, ModelHome::read), outcome -> read(call, outcome));
        }
    }

    private <T> CompletionStage<Outcome<T>> send(
            ModelLink link,
            ModelHome.Call call,
            BiFunction<ModelHome, ModelHome.Call, CompletionStage<Outcome<T>>> work) {
        CompletableFuture<Outcome<T>> answer =
                link.send(call, target -> work.apply(target.storage.home, call)).toCompletableFuture();
        if (!link.isInProcess()) {
            process.scheduler.schedule(() -> answer.complete(Outcome.unknown("overdue")), 1_100 * MILLI);
        }
        return answer;
    }

    private void again() {
        world.ledger.refused(number);
        process.homes.refresh(first);
        process.scheduler.schedule(this::attempt, world.odds.nanosUpTo(100));
    }

    private void wrote(@Nullable CallTicket ticket, Outcome<Ledger.Run> outcome) {
        if (ticket != null && outcome instanceof Outcome.Unknown) {
            world.then(
                    new ReceiptSearch(ticket, first, deadlineNanos, process.homes, process.port)
                            .start(process.topology()),
                    this::found);
            return;
        }
        process.homes.tickets().end(ticket);
        if (outcome instanceof Outcome.Done<Ledger.Run>(Ledger.Run run)) {
            answered(run);
        } else {
            again();
        }
    }

    private void found(CallReceipt receipt) {
        process.homes.tickets().end(receipt.ticket());
        isFromReceipt = receipt.fate() == CallReceipt.Fate.ANSWERED;
        if (isFromReceipt) {
            answered(world.ledger.run(Ints.fromByteArray(receipt.replies().array())));
        } else if (receipt.fate() == CallReceipt.Fate.CANCELLED) {
            again();
        }
    }

    private void answered(Ledger.Run run) {
        isAnswered = true;
        world.ledger.answered(run);
        if (world.odds.oneIn(4)) {
            get(cells.getFirst());
        }
        world.readAtFormerHome(run);
    }

    private void read(ModelHome.Call call, Outcome<Ledger.Sight> outcome) {
        if (!(outcome instanceof Outcome.Done<Ledger.Sight>(Ledger.Sight sight))) {
            again();
            return;
        }
        List<ProgramEpochs.Use> uses = IntStream.range(0, call.cells().size())
                .mapToObj(at -> new ProgramEpochs.Use(
                        call.cells().get(at).partition(), call.epochs().get(at)))
                .toList();
        CompletableFuture<EpochVerdict> verdict = new CompletableFuture<>();
        process.homes.confirm(uses, deadlineNanos, verdict::complete);
        world.then(verdict, found -> {
            isAnswered = found == EpochVerdict.COUNTS;
            if (isAnswered) {
                world.ledger.read(sight, before);
            } else {
                again();
            }
        });
    }

    /** Reads a key at a majority, without its home. */
    private void get(Ledger.Cell cell) {
        BitSet required = world.ledger.acknowledged();
        Topology topology = process.topology();
        int[] readers = topology.layout().placementOf(cell.partition()).readers();
        List<DotSet> clocks = new ArrayList<>();
        for (int reader : readers) {
            world.then(
                    process.linkTo(reader).send(cell, target -> target.storage.pulls.get(cell, topology.placement())),
                    outcome -> {
                        if (outcome instanceof Outcome.Done<DotSet>(DotSet clock)
                                && clocks.add(clock)
                                && clocks.size() == readers.length / 2 + 1) {
                            world.ledger.got(cell, clocks.stream().reduce(DotSet.EMPTY, DotSet::union), required);
                        }
                    });
        }
    }
}
