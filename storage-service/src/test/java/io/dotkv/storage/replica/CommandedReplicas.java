package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.EarlyExpiries;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * One key on three real replicas, which all take commands. Deltas are lost, late and repeated, pulls are interrupted,
 * processes end, and sweeps run a few rows at a time.
 */
final class CommandedReplicas {

    static final Key KEY = Key.of("k");

    private static final Requests.Execute.Mode ANYWAY = new Requests.Execute.Mode(
                    Requests.Execute.Retries.ELSEWHERE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    final List<Host> hosts = new ArrayList<>();
    long wallMillis = 1_000_000;

    /** By how much a replica that runs a command takes its clock to be ahead of the others. */
    long aheadMillis;

    private Requests.Execute.Mode usualMode = ANYWAY;
    private final RandomSource random;
    private final ModelPulls pulls;
    private final List<Execution> changes = new ArrayList<>();

    CommandedReplicas(RandomSource random) {
        this.random = random;
        this.pulls = new ModelPulls(random, Fault.NONE);
        // Short logs make full answers.
        long retention = random.nextInt(2) == 0 ? 1 + random.nextInt(20) : 1_000;
        for (int node = 1; node <= 3; node++) {
            hosts.add(new Host(new Peer(node, 2, retention), new GhostHistory(2), Fault.NONE));
        }
        hosts.forEach(this::introduce);
        pullAll();
    }

    /** From now on each command runs once and has no write id, as in a batch. */
    CommandedReplicas inBatches() {
        usualMode = new Requests.Execute.Mode(Requests.Execute.Retries.NONE, Requests.Execute.Durability.AT_ONCE)
                .with(Requests.Execute.Option.ACCEPTS_LAG);
        return this;
    }

    /** The verb, and the words after the key. */
    static Command commandOf(String line) {
        List<String> words = List.of(line.split(" "));
        return Command.of(
                Verbs.named(words.getFirst()),
                KEY,
                words.stream().skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
    }

    /** Each other replica gets the change at once, later or never. Returns the words of the reply. */
    List<String> run(Host host, String line) {
        return run(host, commandOf(line));
    }

    List<String> run(Host host, Command command) {
        Execution execution = runUnheard(host, command, new CommandId(random.nextLong(), random.nextLong()));
        spread(host, execution);
        return wordsOf(execution.reply());
    }

    /** The other replicas get the change only later. */
    Execution runUnheard(Host host, Command command, CommandId id) {
        return runUnheard(host, command, id, usualMode);
    }

    Execution runUnheard(Host host, Command command, CommandId id, Requests.Execute.Mode mode) {
        Execution execution = host.peer
                .replica
                .commands()
                .run(
                        command,
                        new CommandRunner.Attempt(
                                id,
                                mode,
                                host.peer.actor(),
                                () -> HybridTime.ofMillis(wallMillis + random.nextInt(50)),
                                wallMillis,
                                wallMillis,
                                true,
                                aheadMillis == 0
                                        ? null
                                        : new EarlyExpiries.OtherHomes(() -> wallMillis - aheadMillis, true, false),
                                Long.MAX_VALUE));
        if (execution.delta() != null) {
            host.write();
            changes.add(execution);
        }
        return execution;
    }

    void spread(Host from, Execution execution) {
        if (execution.delta() != null) {
            othersThan(from).stream().filter(_ -> random.nextInt(2) == 0).forEach(other -> apply(other, execution));
        }
    }

    static List<String> wordsOf(Reply reply) {
        return switch (reply) {
            case Reply.Items items ->
                items.items().stream().flatMap(item -> wordsOf(item).stream()).toList();
            case Reply.Bulk(Bytes bytes) -> List.of(new String(bytes.array(), StandardCharsets.UTF_8));
            case Reply.Int(long number) -> List.of(Long.toString(number));
            case Reply.Failed(String text, var _) -> throw new IllegalStateException(text);
            case Reply.Real(double number) ->
                List.of(BigDecimal.valueOf(number).stripTrailingZeros().toPlainString());
            case Reply.Nil _, Reply.Status _ -> List.of();
        };
    }

    /** Something other than a command happens to a replica. */
    void disturb(Host host) {
        switch (random.nextInt(10)) {
            case 0, 1, 2 ->
                changes.stream()
                        .skip(random.nextInt(changes.size() + 1))
                        .limit(1)
                        .forEach(late -> apply(host, late));
            case 3 -> pulls.begin(host, any(othersThan(host)));
            case 4, 5 -> IntStream.range(0, 6).forEach(_ -> pulls.proceed());
            case 6 -> pulls.pullAtOnce(host, any(othersThan(host)));
            case 7 -> host.holdBack(random.nextInt(2) == 0);
            case 8 -> restart(host);
            default -> sweep(host, 1 + random.nextInt(8));
        }
    }

    void restart(Host host) {
        host.peer.restart();
        host.ended();
        introduce(host);
    }

    static void apply(Host host, Execution change) {
        Peer.damageFree(() -> host.peer
                .replica
                .replicatedWrites()
                .applyWhole(Objects.requireNonNull(change.delta()), WriteId.toSend(change.requestId())));
        host.applied(List.of());
    }

    private void introduce(Host host) {
        ReplicaMaintenance maintenance = host.peer.replica.maintenance();
        maintenance.peers().announced(Feature.CURRENT_FORMAT);
        maintenance.agreed(Retirements.NONE, host.peer.actor());
        maintenance
                .peers()
                .others(othersThan(host).stream()
                        .map(other -> other.peer.node())
                        .toList());
        hearOthers(host);
    }

    private void hearOthers(Host host) {
        PeerProgress peers = host.peer.replica.maintenance().peers();
        for (Host other : othersThan(host)) {
            peers.reported(other.peer.node(), other.peer.asking(), 0);
            peers.reportedTime(other.peer.node(), wallMillis);
        }
    }

    void sweep(Host host, int limit) {
        hearOthers(host);
        host.peer.replica.maintenance().expire(wallMillis, limit, key -> fail(key + " is not damaged"));
        host.applied(List.of());
    }

    void pullAll() {
        hosts.forEach(host -> host.holdBack(false));
        hosts.forEach(asking -> othersThan(asking).forEach(asked -> pulls.pullAtOnce(asking, asked)));
    }

    /** Some minutes pass without faults. */
    void rest() {
        for (int round = 0; round < 10; round++) {
            wallMillis += 40_000;
            pullAll();
            hosts.forEach(host -> sweep(host, 1_000));
        }
        pullAll();
    }

    /** The reply to a read, which must be the same at all replicas. */
    List<String> agreed(String line) {
        List<String> first = run(hosts.getFirst(), line);
        hosts.forEach(host -> assertThat(run(host, line)).as(line).isEqualTo(first));
        return first;
    }

    /** The string at a replica; empty for an absent key. */
    Bytes string(Host host) {
        Reply reply = runUnheard(host, commandOf("get"), new CommandId(1, 1)).reply();
        return reply instanceof Reply.Bulk(Bytes bytes) ? bytes : Bytes.EMPTY;
    }

    /** Also after all deltas have come again. */
    void assertNothingIsLeft(Kind kind) {
        rest();
        Key control = new ElementRows(KEY, kind).control();
        for (Host host : hosts) {
            changes.forEach(change -> apply(host, change));
            host.peer.strip().strip();
            assertThat(host.rows()).isEmpty();
            assertThat(host.peer.engine.get(Host.STORE.keys().elementIndex(control)))
                    .isNull();
            assertThat(CollectionModel.keysWith(
                            host.peer.engine, Host.STORE.keys().elementOrder(control)))
                    .isEmpty();
        }
    }

    List<Host> othersThan(Host host) {
        return hosts.stream().filter(other -> other != host).toList();
    }

    <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
