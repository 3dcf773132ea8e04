package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.WriteId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Puts and deletes of one key, each with attempts at any replicas, while messages are late or lost. From each value, a
 * chain of writes that replaced each other must lead to a value that is present, or to a delete. If the clocks are
 * right, that delete was not over before the value's write began.
 */
class RankLawsTest {
    private static final Key KEY = Key.of("k");
    private static final int RUNS = 300;

    /** A request of a client, with all its attempts. */
    private static final class Write {
        final WriteId name;
        final @Nullable Bytes value;
        final Optional<Row> read;
        final int began;
        final Set<Write> replacedBy = new HashSet<>();
        int ended;

        Write(int began, boolean isDelete, Optional<Row> read) {
            this.name = new WriteId(began, began);
            this.value = isDelete ? null : Bytes.utf8("v" + began);
            this.read = read;
            this.began = began;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noValueIsLost(boolean areClocksRight) {
        Seeds.run(RUNS, random -> new Play(random, areClocksRight).check());
    }

    private static final class Play {
        private final RandomSource random;
        private final boolean areClocksRight;
        private final List<Peer> peers = List.of(new Peer(1), new Peer(2), new Peer(3));
        private final List<Write> writes = new ArrayList<>();
        private final Map<Dot, Write> byDot = new HashMap<>();
        private final List<Consumer<Peer>> messages = new ArrayList<>();

        Play(RandomSource random, boolean areClocksRight) {
            this.random = random;
            this.areClocksRight = areClocksRight;
            peers.forEach(peer -> peer.joins(peers, Feature.CURRENT_FORMAT));
            int steps = 6 + random.nextInt(20);
            for (int now = 1; now <= steps; now++) {
                step(now);
            }
            for (int round = 0; round < 3; round++) {
                Peer.pullAll(peers);
                peers.forEach(Peer::settleDuplicates);
            }
            Peer.pullAll(peers);
        }

        private void step(int now) {
            Peer peer = peers.get(random.nextInt(3));
            Peer other = peers.get((peer.node() + random.nextInt(2)) % 3);
            switch (writes.isEmpty() ? -1 : random.nextInt(16)) {
                case 0 -> peer.pull(other);
                case 1 -> peer.settleDuplicates();
                case 2 -> {
                    Row row = other.row(KEY);
                    peer.takes(new Delta(KEY, row.leaves(), row.context(), Host.dotsOf(row.leaves())), null);
                }
                case 3, 4 -> messages.get(random.nextInt(messages.size())).accept(peer);
                case 5, 6, 7, 8, 9, 10 -> attempt(writes.get(random.nextInt(writes.size())), peer, now);
                default -> {
                    boolean hasContext = random.nextInt(4) == 0;
                    writes.add(new Write(
                            now, random.nextInt(4) == 0, hasContext ? Optional.of(other.row(KEY)) : Optional.empty()));
                    attempt(writes.getLast(), peer, now);
                }
            }
        }

        private void attempt(Write write, Peer peer, int now) {
            if (!peer.replica.localWrites().known(write.name).isEmpty()) {
                return;
            }
            Row seen = write.read.orElse(peer.row(KEY));
            Ranking ranking = new Ranking(
                    write.read.map(row -> Leaf.newestTime(row.leaves())),
                    write.read.isEmpty() && write.ended > 0 && random.nextInt(2) == 0);
            Delta delta = peer.at(areClocksRight ? now : 1 + random.nextInt(30))
                    .mutate(KEY, write.value, write.read.map(Row::context), write.name, ranking)
                    .delta();
            seen.leaves()
                    .forEach(leaf -> Objects.requireNonNull(byDot.get(leaf.dot()))
                            .replacedBy
                            .add(write));
            write.ended = now;
            byDot.put(delta.events().getFirst(), write);
            messages.add(to -> to.takes(delta, write.name));
        }

        void check() {
            Set<Write> present = new HashSet<>();
            peers.getFirst().row(KEY).leaves().forEach(leaf -> present.add(byDot.get(leaf.dot())));
            for (Write write : writes) {
                Set<Write> chain = new HashSet<>();
                follow(write, chain);
                assertThat(chain)
                        .as("the writes that follow the one of step %d", write.began)
                        .anyMatch(end -> present.contains(end)
                                || (end.value == null && (!areClocksRight || end.ended >= write.began)));
            }
        }

        private static void follow(Write write, Set<Write> chain) {
            if (chain.add(write)) {
                write.replacedBy.forEach(next -> follow(next, chain));
            }
        }
    }
}
