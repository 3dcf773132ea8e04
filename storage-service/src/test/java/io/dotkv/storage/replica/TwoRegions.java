package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** One key on two real replicas in two regions. Nothing crosses the link unless the test says so. */
final class TwoRegions {
    private static final Requests.Execute.Mode LOCAL = new Requests.Execute.Mode(
                    Requests.Execute.Retries.NONE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    final Peer eu = new Peer(1);
    final Peer us = new Peer(2);
    final List<Peer> both = List.of(eu, us);

    /** The key of the next commands. */
    Key key = CommandedReplicas.KEY;

    /** Each command takes one millisecond. */
    long wallMillis = 1_000_000;

    TwoRegions() {
        for (Peer peer : both) {
            peer.joins(both, Feature.CURRENT_FORMAT);
            peer.replica
                    .maintenance()
                    .peers()
                    .regional(Optional.of(new HeldPartition.Regional(
                            new HeldPartition.Donors(List.of(), 0),
                            List.of(),
                            List.of(List.of(otherThan(peer).node())))));
        }
    }

    Peer otherThan(Peer peer) {
        return peer == eu ? us : eu;
    }

    /** Runs commands, each given as the verb and the words after the key. Returns the words of the last reply. */
    List<String> run(Peer peer, String... lines) {
        List<String> words = List.of();
        for (String line : lines) {
            words = CommandedReplicas.wordsOf(execute(peer, line).reply());
        }
        return words;
    }

    /** Runs a command whose delta reaches the other region at once. */
    void send(Peer peer, String line) {
        Execution execution = execute(peer, line);
        Peer other = otherThan(peer);
        Peer.damageFree(() -> other.replica
                .replicatedWrites()
                .applyWhole(Objects.requireNonNull(execution.delta()), execution.requestId()));
        other.write();
    }

    private Execution execute(Peer peer, String line) {
        long millis = ++wallMillis;
        Command command = CommandedReplicas.commandOf(line);
        Execution execution = peer.replica
                .commands()
                .run(
                        new Command(command.verb(), key, command.arguments()),
                        new CommandRunner.Attempt(
                                new CommandId(0, millis),
                                LOCAL,
                                peer.actor(),
                                () -> HybridTime.ofMillis(millis),
                                millis,
                                millis,
                                true));
        peer.write();
        return execution;
    }

    /** Each region gets what the other has, and what that calls for. */
    void meet() {
        Peer.pullAll(both);
        Peer.pullAll(both);
    }

    /** A replica hears how far the other is, and sweeps. */
    void sweep(Peer peer) {
        PeerProgress peers = peer.replica.maintenance().peers();
        peers.reported(otherThan(peer).node(), otherThan(peer).asking(), 0);
        peers.reportedTime(otherThan(peer).node(), wallMillis);
        peer.replica.maintenance().expire(wallMillis, 1_000, row -> fail(row + " is not damaged"));
        peer.write();
    }

    /** Two minutes pass with the link up. */
    void rest() {
        for (int round = 0; round < 12; round++) {
            wallMillis += 10_000;
            meet();
            both.forEach(this::sweep);
        }
        meet();
    }

    /** The reply to a read, which must be the same in both regions. */
    List<String> agreed(String line) {
        List<String> words = run(eu, line);
        wallMillis--;
        assertThat(run(us, line)).as(line).isEqualTo(words);
        return words;
    }

    Map<Key, Row> rows(Peer peer) {
        return new Host(peer.strip().strip(), new GhostHistory(1), Fault.NONE).rows();
    }

    void assertNothingIsLeft() {
        rest();
        both.forEach(peer -> assertThat(rows(peer)).isEmpty());
    }
}
