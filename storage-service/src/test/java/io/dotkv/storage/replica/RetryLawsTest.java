package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Several requests write one value or element, each with attempts at any replicas, and messages are late or lost.
 * Nobody removes anything, so the settling of the attempts must leave the value or element.
 */
class RetryLawsTest {
    private static final Key KEY = Key.of("k");
    private static final long NOW = 1_000;
    private static final int RUNS = 60;
    private static final Requests.Execute.Mode RETRY = new Requests.Execute.Mode(
                    Requests.Execute.Retries.THIS_ONE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    /** Makes an attempt of a request, and returns what sends it to another replica. */
    private interface Write {
        Consumer<Peer> attempt(Peer peer, int request);
    }

    @ParameterizedTest
    @CsvSource({"set ?, exists", "hset f ?, hlen", "hsetex EX 100 FIELDS 1 f ?, hlen", "zadd ? m, zcard"})
    void whatCommandsWriteStays(String write, String read) {
        Seeds.run(RUNS, random -> {
            for (Peer peer : play(random, (at, request) -> command(at, request, write))) {
                assertThat(run(peer, 0, read).reply()).isEqualTo(Reply.of(1));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anElementThatUpdatesAddStays(boolean clears) {
        Place set = new Place(List.of(), DataType.ADD_WINS_SET);
        Write write = (at, request) -> {
            List<Step> steps = clears
                    ? List.of(
                            new Step(set, new TypeChange.Clear()),
                            new Step(set, new TypeChange.Add(Bytes.utf8("e" + request))))
                    : List.of(new Step(set, new TypeChange.Add(Bytes.utf8("e"))));
            WriteId name = WriteId.of("request " + request, KEY);
            List<Dot> known = at.replica.localWrites().known(name);
            Delta delta = known.isEmpty()
                    ? at.update(KEY, steps, name).delta()
                    : Peer.damageFree(() -> at.replica.localWrites().repeat(known, KEY))
                            .delta();
            return to -> to.takes(delta, name);
        };
        Seeds.run(
                2 * RUNS,
                random -> assertThat(play(random, write))
                        .allSatisfy(peer -> assertThat(peer.row(KEY).leaves()).isNotEmpty()));
    }

    /** Returns the replicas when they have converged. */
    private static List<Peer> play(RandomSource random, Write write) {
        List<Peer> peers = List.of(new Peer(1), new Peer(2), new Peer(3));
        List<Consumer<Peer>> messages = new ArrayList<>();
        meet(peers);
        int requests = 2 + random.nextInt(6);
        messages.add(write.attempt(peers.getFirst(), 1));
        for (int step = 4 + random.nextInt(30); step > 0; step--) {
            Peer peer = peers.get(random.nextInt(3));
            Peer other = peers.get((peer.node() + random.nextInt(2)) % 3);
            switch (random.nextInt(14)) {
                case 0, 1 -> peer.pull(other);
                case 2, 3 -> {
                    peer.hears(other.node(), other.clock());
                    peer.settleDuplicates();
                }
                case 4 -> peer.takes(stateOf(other), null);
                case 5, 6, 7 -> messages.get(random.nextInt(messages.size())).accept(peer);
                default -> messages.add(write.attempt(peer, 1 + random.nextInt(requests)));
            }
        }
        for (int round = 0; round < 3; round++) {
            Peer.pullAll(peers);
            meet(peers);
            peers.forEach(Peer::settleDuplicates);
        }
        Peer.pullAll(peers);
        return peers;
    }

    /** What a read repair sends. */
    private static Delta stateOf(Peer peer) {
        Row row = peer.row(KEY);
        return new Delta(KEY, row.leaves(), row.context(), Host.dotsOf(row.leaves()));
    }

    private static void meet(List<Peer> peers) {
        for (Peer peer : peers) {
            List<Peer> others = peers.stream().filter(other -> other != peer).toList();
            PeerProgress progress = peer.replica.maintenance().peers();
            progress.announced(Feature.CURRENT_FORMAT);
            progress.others(others.stream().map(Peer::node).toList());
            peer.replica.maintenance().agreed(Retirements.NONE, peer.actor());
            others.forEach(other -> progress.reported(other.node(), other.asking(), 0));
        }
    }

    private static Consumer<Peer> command(Peer at, int request, String line) {
        Execution execution;
        try {
            execution = run(at, request, line.replace("?", Integer.toString(request)));
        } catch (NotServedException e) {
            // The replica knows an earlier attempt, or waits for events.
            return _ -> {};
        }
        Delta delta = execution.delta();
        return to -> {
            if (delta != null) {
                Peer.damageFree(() -> to.replica.replicatedWrites().applyWhole(delta, execution.requestId()));
                to.write();
            }
        };
    }

    private static Execution run(Peer peer, int request, String line) {
        List<String> words = List.of(line.split(" "));
        Execution execution = peer.replica
                .commands()
                .run(
                        Command.of(
                                Verbs.named(words.getFirst()),
                                KEY,
                                words.stream().skip(1).map(Bytes::utf8).toArray(Bytes[]::new)),
                        new CommandRunner.Attempt(
                                new CommandId(0, request),
                                RETRY,
                                peer.actor(),
                                () -> HybridTime.ofMillis(NOW),
                                NOW,
                                NOW,
                                true));
        peer.write();
        return execution;
    }
}
