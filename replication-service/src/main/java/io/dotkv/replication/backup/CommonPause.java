package io.dotkv.replication.backup;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.EpochVerdict;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One attempt to have all homes pause together, and {@linkplain HomeCall.Pin pin} their rows. It asks them in
 * <i>rounds</i>, each of which begins when the last one is answered. If two rounds in a row show the same pins, then
 * all pins were up to date between these rounds. That is the instant. It counts if no home was replaced until then.
 *
 * <p>Source: the test for termination is that of Mattern, <i>Algorithms for distributed termination detection</i>,
 * 1987.
 *
 * <p>One step at a time; answers come on any thread.
 */
final class CommonPause {
    /** A home that is silent for so long ends the attempt. The pauses of the others end sooner by themselves. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long BETWEEN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final RequestPorts port;
    private final Homes homes;
    private final long placement;
    private final long id;
    private final SequencedMap<ReplicaClient, SortedMap<PartitionId, HomeEpoch>> byHome;
    private final CompletableFuture<Outcome<Taken>> result = new CompletableFuture<>();

    /** @param clocks those of the pins, by home */
    record Taken(long wallMillis, SequencedMap<NodeId, List<PartitionClock>> clocks) {}

    CommonPause(
            RequestPorts port,
            Homes homes,
            long placement,
            long id,
            SequencedMap<ReplicaClient, SortedMap<PartitionId, HomeEpoch>> byHome) {
        this.port = port;
        this.homes = homes;
        this.placement = placement;
        this.id = id;
        this.byHome = byHome;
    }

    CompletionStage<Outcome<Taken>> start(long deadlineNanos) {
        long nowNanos = port.clock().monotonicNanos();
        pause(List.of(), nowNanos + Math.min(HomeCall.Pin.PROGRAM_NANOS, deadlineNanos - nowNanos));
        return result;
    }

    private void pause(List<HomeCall.PinAnswer> before, long untilNanos) {
        long wallMillis = port.clock().wallMillis();
        List<Long> passing = before.stream()
                .flatMap(answer -> answer.holders().stream())
                .distinct()
                .limit(HomeCall.Pin.MAX_PASSING)
                .toList();
        round(HomeCall.Pin.Step.PAUSE, passing, answers -> {
            boolean arePinned = !serialsOf(answers).contains(0L);
            if (arePinned && serialsOf(answers).equals(serialsOf(before))) {
                keep(serialsOf(answers), wallMillis);
            } else if (port.clock().monotonicNanos() - untilNanos >= 0) {
                fail("scripts, transactions or long commands have not ended within the pause");
            } else if (arePinned) {
                pause(answers, untilNanos);
            } else {
                port.timers().run(() -> pause(answers, untilNanos), BETWEEN_NANOS);
            }
        });
    }

    private static List<Long> serialsOf(List<HomeCall.PinAnswer> answers) {
        return Lists.transform(answers, HomeCall.PinAnswer::serial);
    }

    private void keep(List<Long> serials, long wallMillis) {
        round(HomeCall.Pin.Step.KEEP, List.of(), answers -> {
            List<ProgramEpochs.Use> uses = new ArrayList<>();
            SequencedMap<NodeId, List<PartitionClock>> clocks = new LinkedHashMap<>();
            byHome.forEach((home, epochs) -> {
                clocks.put(home.node(), answers.get(clocks.size()).clocks());
                Maps.filterValues(epochs, epoch -> !epoch.isNone())
                        .forEach((partition, epoch) -> uses.add(new ProgramEpochs.Use(partition, epoch)));
            });
            homes.confirm(uses, port.clock().monotonicNanos() + ROUND_NANOS, verdict -> {
                if (verdict != EpochVerdict.COUNTS) {
                    fail(verdict.trouble());
                } else if (!serials.equals(serialsOf(answers))) {
                    fail("a home has lost its pin");
                } else {
                    result.complete(Outcome.done(new Taken(wallMillis, clocks)));
                }
            });
        });
    }

    /** Passes on the answers in the order of the homes, or fails at the first that is missing. */
    private void round(HomeCall.Pin.Step step, List<Long> passing, Consumer<List<HomeCall.PinAnswer>> next) {
        List<CompletableFuture<HomeCall.PinAnswer>> answers = new ArrayList<>();
        byHome.forEach((home, epochs) -> {
            CompletableFuture<HomeCall.PinAnswer> answer = new CompletableFuture<>();
            answers.add(answer);
            port.timers().run(() -> failUnless(answer.isDone(), "node " + home.node() + " is silent"), ROUND_NANOS);
            home.callHome(call(step, epochs, passing), outcome -> {
                if (outcome instanceof Outcome.Done<HomeCall.PinAnswer>(HomeCall.PinAnswer done)) {
                    answer.complete(done);
                } else {
                    fail(outcome.trouble());
                }
            });
        });
        var _ = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> {
                    if (!result.isDone()) {
                        next.accept(
                                answers.stream().map(CompletableFuture::join).toList());
                    }
                });
    }

    private HomeCall.Pin call(HomeCall.Pin.Step step, SortedMap<PartitionId, HomeEpoch> epochs, List<Long> passing) {
        return new HomeCall.Pin(
                placement, id, step, epochs, passing, port.clock().monotonicNanos() + ROUND_NANOS);
    }

    private void failUnless(boolean isFine, String why) {
        if (!isFine) {
            fail(why);
        }
    }

    private void fail(String why) {
        if (result.complete(Outcome.unknown(why))) {
            release();
        }
    }

    void release() {
        byHome.keySet()
                .forEach(home -> home.callHome(call(HomeCall.Pin.Step.RELEASE, new TreeMap<>(), List.of()), _ -> {}));
    }
}
