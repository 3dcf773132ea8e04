package io.dotkv.simulation.workload;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.linearizability.Linearizability;
import io.dotkv.simulation.linearizability.LinearizabilityResult;
import io.dotkv.simulation.linearizability.ObservedOperation;
import io.dotkv.simulation.workload.StrictModel.Call;
import io.dotkv.simulation.workload.StrictModel.Verb;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Clients of strict keys. They retry through other nodes with the same id. Every few seconds they turn to a new group,
 * and mostly leave the old one deleted, so that rows are removed during the faults. They still read the old ones.
 */
public final class StrictClients implements CheckedClients {
    private static final Bytes FIRST = Bytes.utf8("a");
    private static final Bytes SECOND = Bytes.utf8("b");
    private static final long KEEP_MILLIS = 4_000;
    private static final long RETRY_NANOS = 3_900 * ClientPorts.MILLI;
    private static final long GROUP_NANOS = 4_000 * ClientPorts.MILLI;

    /** The check takes exponential time in the number of writes with an unknown outcome. */
    private static final int MOST_UNKNOWN = 4;

    private final ClientPorts ports;
    private final int thinkMillis;
    private final List<ObservedOperation<Integer, Call, List<Long>>> history = new ArrayList<>();
    private final Map<Integer, Long> lastRead = new TreeMap<>();
    private final Map<Integer, Long> versions = new TreeMap<>();
    private final Multiset<Integer> unknown = TreeMultiset.create();
    private int groups;
    private long count;
    private boolean isOver;

    /** @param version the highest that a write of the group had returned when it began */
    private record Request(int client, int group, Call call, long sinceNanos, long version) {}

    public StrictClients(ClientPorts ports) {
        this.ports = ports;
        this.thinkMillis = 10 << ports.random().nextInt(7);
    }

    @Override
    public void begin() {
        IntStream.range(0, 2 + ports.random().nextInt(3)).forEach(this::think);
    }

    @Override
    public void end() {
        isOver = true;
    }

    private void think(int client) {
        ports.within(thinkMillis, () -> {
            if (!isOver) {
                attempt(draw(client), false);
            }
        });
    }

    private Request draw(int client) {
        RandomSource random = ports.random();
        groups = (int) (ports.nowNanos() / GROUP_NANOS) + 1;
        int group = random.nextInt(4) == 0 ? random.nextInt(groups) : groups - 1;
        Verb verb =
                random.nextInt(3) == 0 ? Verb.READ : StrictModel.VERBS.get(random.nextInt(StrictModel.VERBS.size()));
        if (unknown.count(group) >= MOST_UNKNOWN || (group < groups - 1 && random.nextInt(20) > 0)) {
            verb = Verb.READ;
        } else if (verb != Verb.READ && group % 3 != 2 && ports.nowNanos() % GROUP_NANOS > GROUP_NANOS * 3 / 4) {
            verb = Verb.DELETE;
        }
        return request(client, group, verb);
    }

    private Request request(int client, int group, Verb verb) {
        return new Request(
                client,
                group,
                new Call(verb, lastRead.getOrDefault(group, 0L), ++count),
                ports.nowNanos(),
                versions.getOrDefault(group, 0L));
    }

    private void attempt(Request request, boolean wasUnknown) {
        long leftNanos = request.sinceNanos + RETRY_NANOS - ports.nowNanos();
        if (leftNanos <= 0) {
            if (wasUnknown && request.call.verb() != Verb.READ) {
                unknown.add(request.group);
                history.add(ObservedOperation.unknown(request.group, request.call, request.sinceNanos));
            }
            think(request.client);
            return;
        }
        send(
                request,
                Math.min(leftNanos, (20 + ports.random().nextInt(2_500)) * ClientPorts.MILLI),
                () -> think(request.client),
                isUnknown -> ports.within(300, () -> attempt(request, wasUnknown || isUnknown)));
    }

    private void send(Request request, long timeoutNanos, Runnable onAnswer, Consumer<Boolean> onFailure) {
        Key row = KeySpace.KEYS.row(Bytes.utf8("g" + request.group));
        Call call = request.call;
        TransactionId id = new TransactionId(request.client + 1, call.value(), call.value(), KEEP_MILLIS);
        ports.<Result<Chosen>>callByPipeline(
                "g" + request.group + " " + call,
                timeoutNanos,
                (node, deadlineNanos) -> call.verb() == Verb.READ
                        ? node.replication().strict().read(row, deadlineNanos)
                        : node.replication().strict().write(row, transaction(call), id, deadlineNanos),
                answer -> {
                    switch (answer.orElse(null)) {
                        case Result.Done<Chosen>(Chosen chosen) -> {
                            answered(request, chosen);
                            onAnswer.run();
                        }
                        case Result.Failed<Chosen> failed -> {
                            ports.world()
                                    .trace()
                                    .event("strict", failed.failure().message());
                            onFailure.accept(failed instanceof Result.Unknown);
                        }
                        case null -> onFailure.accept(true);
                    }
                });
    }

    private static Transaction transaction(Call call) {
        Bytes value = Bytes.utf8(Long.toString(call.value()));
        return switch (call.verb()) {
            case READ -> Transaction.READ;
            case PUT -> Transaction.of(new Transaction.Put(FIRST, value, 0));
            case INCREMENT -> Transaction.of(new Transaction.Increment(FIRST, call.value(), 0, Long.MAX_VALUE, 0));
            case DELETE ->
                new Transaction(List.of(), List.of(new Transaction.Delete(FIRST), new Transaction.Delete(SECOND)));
            case COMPARE_AND_SET ->
                new Transaction(
                        List.of(
                                call.expected() == 0
                                        ? new Transaction.HasVersion(FIRST, 0)
                                        : new Transaction.HasValue(FIRST, Bytes.utf8(Long.toString(call.expected())))),
                        List.of(new Transaction.Put(FIRST, value, 0), new Transaction.Put(SECOND, value, 0)));
        };
    }

    private void answered(Request request, Chosen chosen) {
        List<Long> answer = switch (request.call.verb()) {
            case READ -> List.of(number(chosen, FIRST), number(chosen, SECOND));
            case COMPARE_AND_SET ->
                chosen.receipt().orElseThrow().isApplied() ? List.of(request.call.value()) : List.of();
            case PUT, INCREMENT, DELETE -> chosen.receipt().orElseThrow().numbers();
        };
        ports.world()
                .trace()
                .event(
                        "strict",
                        "g" + request.group + " " + request.call + " answers " + answer + " under " + chosen.ballot());
        lastRead.put(request.group, number(chosen, FIRST));
        history.add(
                ObservedOperation.answered(request.group, request.call, answer, request.sinceNanos, ports.nowNanos()));
        chosen.receipt().ifPresent(receipt -> {
            versions.merge(request.group, receipt.version(), Math::max);
            if (receipt.version() <= request.version) {
                violated(request + " has the version " + receipt.version());
            }
        });
    }

    private static long number(Chosen chosen, Bytes key) {
        return chosen.group()
                .entry(key)
                .map(entry -> Long.parseLong(new String(entry.value().array(), StandardCharsets.US_ASCII)))
                .orElse(0L);
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        return CompletableFuture.allOf(IntStream.range(0, groups)
                        .mapToObj(group -> last(group, Verb.READ, new CompletableFuture<>())
                                .thenCompose(read -> last(group, Verb.INCREMENT, new CompletableFuture<>())))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    if (Linearizability.check(new StrictModel(), history)
                            instanceof LinearizabilityResult.Violation found) {
                        violated("there is no place for " + found.inTheWay() + " after "
                                + found.longest().reversed().stream().limit(3).toList());
                    }
                });
    }

    /** Calls until a member answers. */
    private CompletableFuture<Boolean> last(int group, Verb verb, CompletableFuture<Boolean> done) {
        Request request = request(0, group, verb);
        send(request, RETRY_NANOS, () -> done.complete(true), isUnknown -> {
            if (isUnknown && verb != Verb.READ) {
                history.add(ObservedOperation.unknown(group, request.call, request.sinceNanos));
            }
            ports.within(300, () -> {
                var _ = last(group, verb, done);
            });
        });
        return done;
    }

    private void violated(String how) {
        ports.violated("StrictKeysAreLinearizable", "Strict keys are linearizable, and their versions increase.", how);
    }
}
