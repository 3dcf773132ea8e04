package io.dotkv.kernel.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The laws of renewals, on random histories of three replicas with values, elements and fields. */
class RenewalsTest {
    private static final Key KEY = Key.of("session");
    private static final Bytes VALUE = Bytes.utf8("v");
    private static final long HOUR = 3_600_000;

    private static final class Replica {
        private final Actor actor;
        private final long aheadMillis;
        private Row row = Row.EMPTY;

        Replica(int node, long aheadMillis) {
            this.actor = new Actor(node, 1);
            this.aheadMillis = aheadMillis;
        }

        Dot next() {
            return new Dot(actor, row.context().highest(actor) + 1);
        }

        Row update(Update update, long millis) throws ImpossibleChangeException {
            return take(update.draft(KEY, row, next(), HybridTime.ofMillis(millis + aheadMillis), 0)
                    .delta(row.context()));
        }

        Row take(Delta delta) {
            Row change = new Row(delta.leaves(), delta.context());
            row = row.join(change);
            return change;
        }
    }

    /** @param saw the row of its replica before it */
    private record Renewed(Dot dot, long expiresMillis, Row saw, Row delta) {}

    /** Deltas and whole rows reach other replicas in any order, or never. The clocks disagree. */
    private static final class History {
        private final RandomSource random;
        private final List<Row> writes = new ArrayList<>();
        private final List<Renewed> renewals = new ArrayList<>();
        private final List<Row> all = new ArrayList<>();

        History(RandomSource random) throws ImpossibleChangeException {
            this.random = random;
            List<Replica> replicas = IntStream.rangeClosed(1, 3)
                    .mapToObj(node -> new Replica(node, 100L * random.nextInt(3)))
                    .toList();
            for (int step = 1; step <= 60; step++) {
                Replica replica = any(replicas);
                switch (random.nextInt(4)) {
                    case 0 -> write(replica, step);
                    case 1 -> renew(replica, step);
                    default -> replica.row = all.isEmpty() ? replica.row : replica.row.join(any(all));
                }
                if (random.nextInt(3) == 0) {
                    all.add(replica.row);
                }
            }
        }

        private <T> T any(List<T> some) {
            return some.get(random.nextInt(some.size()));
        }

        private void write(Replica replica, long millis) throws ImpossibleChangeException {
            Row delta = random.nextInt(4) == 0
                    ? replica.take(MultiValueRegister.replaceSeen(
                                    KEY,
                                    replica.next(),
                                    HybridTime.ofMillis(millis + replica.aheadMillis),
                                    random.nextInt(3) == 0 ? null : VALUE,
                                    replica.row)
                            .expiringAt(HOUR))
                    : replica.update(new Update(List.of(anyStep()), HOUR), millis);
            writes.add(delta);
            all.add(delta);
        }

        private Step anyStep() {
            Bytes name = Bytes.utf8("n" + random.nextInt(2));
            List<Bytes> fields = random.nextInt(2) == 0 ? List.of() : List.of(name);
            Place set = new Place(fields, any(List.of(DataType.ADD_WINS_SET, DataType.REMOVE_WINS_SET)));
            return any(List.of(
                    new Step(set, new TypeChange.Add(name)),
                    new Step(set, new TypeChange.Remove(name)),
                    new Step(new Place(List.of(name), DataType.REGISTER), new TypeChange.Put(VALUE)),
                    new Step(new Place(fields, DataType.LAST_WRITE), new TypeChange.Put(name)),
                    new Step(new Place(fields, DataType.ENABLE_WINS_FLAG), new TypeChange.Switch(true)),
                    new Step(new Place(List.of(), DataType.MAP), new TypeChange.Remove(name))));
        }

        private void renew(Replica replica, long millis) throws ImpossibleChangeException {
            Row saw = replica.row;
            if (saw.leaves().stream().anyMatch(leaf -> !isRemoval(leaf))) {
                Dot dot = replica.next();
                long expiresMillis = random.nextInt(5) == 0 ? 0 : 1 + random.nextInt((int) (2 * HOUR));
                Row delta = replica.update(Update.renewal(expiresMillis), millis);
                renewals.add(new Renewed(dot, expiresMillis, saw, delta));
                all.add(delta);
            }
        }

        Row joinedInAnyOrder() {
            List<Row> left = new ArrayList<>(all);
            while (left.size() > 1) {
                Row one = left.remove(random.nextInt(left.size()));
                Row other = random.nextInt(5) == 0 ? any(all) : left.remove(random.nextInt(left.size()));
                left.add(one.join(other));
            }
            return left.getFirst();
        }
    }

    private static boolean isRemoval(Leaf leaf) {
        return RemoveWinsSet.isRemoval(leaf.path(), leaf.payload());
    }

    @Test
    void anyOrderAndGroupingOfJoinsGivesTheSameRow() {
        Seeds.run(500, random -> {
            History history = new History(random);
            Row joined = history.joinedInAnyOrder();
            assertThat(history.joinedInAnyOrder()).isEqualTo(joined);
            assertThat(Encoding.decodeRow(Encoding.encodeRow(joined))).isEqualTo(joined);
        });
    }

    @Test
    void aKeyHasTheLeavesThatItWouldHaveWithoutItsRenewals() {
        Seeds.run(500, random -> {
            History history = new History(random);
            assertThat(withoutExpiry(history.joinedInAnyOrder()))
                    .isEqualTo(withoutExpiry(history.writes.stream().reduce(Row.EMPTY, Row::join)));
        });
    }

    private static List<Leaf> withoutExpiry(Row row) {
        return row.leaves().stream().map(leaf -> leaf.expiring(0, null)).toList();
    }

    @Test
    void aLeafHasTheExpiryOfARenewalThatSawItAndThatNoOtherHasOverwritten() {
        Seeds.run(500, random -> {
            History history = new History(random);
            for (Leaf leaf : history.joinedInAnyOrder().leaves()) {
                List<Renewed> saw = history.renewals.stream()
                        .filter(renewed ->
                                !isRemoval(leaf) && renewed.saw.leaf(leaf.dot()).isPresent())
                        .toList();
                List<Dot> overwritten = saw.stream()
                        .flatMap(renewed -> renewed.saw.leaf(leaf.dot()).map(Leaf::renewal).stream())
                        .map(Renewal::dot)
                        .toList();
                List<Long> last = saw.stream()
                        .filter(renewed -> !overwritten.contains(renewed.dot))
                        .map(Renewed::expiresMillis)
                        .toList();
                assertThat(leaf.expiresMillis()).isIn(saw.isEmpty() ? List.of(isRemoval(leaf) ? 0 : HOUR) : last);
            }
        });
    }

    @Test
    void theDeltaOfARenewalBringsAllThatItsLeavesHaveReplaced() {
        Seeds.run(100, random -> {
            for (Renewed renewed : new History(random).renewals) {
                assertThat(renewed.delta.join(renewed.saw)).isEqualTo(renewed.delta);
            }
        });
    }

    /** Three replicas that all hold so many copies of one value. */
    private static List<Replica> withCopies(int copies) {
        List<Leaf> leaves = IntStream.range(0, copies)
                .mapToObj(copy -> new Dot(new Actor(1 + copy % 3, 1), 1 + copy / 3))
                .sorted()
                .map(dot -> new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(1), VALUE, HOUR))
                .toList();
        List<Replica> replicas = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> new Replica(node, 0))
                .toList();
        replicas.forEach(replica -> replica.row = new Row(leaves, DotSet.EMPTY).fill(DotSet.EMPTY));
        return replicas;
    }

    private static Row renewAtOnce(List<Replica> replicas, Update renewal) throws ImpossibleChangeException {
        Row joined = Row.EMPTY;
        for (Replica replica : replicas) {
            joined = joined.join(replica.update(renewal, 2));
        }
        for (Replica replica : replicas) {
            replica.row = replica.row.join(joined);
        }
        return replicas.getFirst().row;
    }

    @Test
    void concurrentRenewalsLeaveOneOfManyCopies() throws Exception {
        assertThat(renewAtOnce(withCopies(432), Update.renewal(2 * HOUR)).leaves())
                .extracting(Leaf::expiresMillis)
                .containsExactly(2 * HOUR);
    }

    @Test
    void renewalsByCopyLeaveOneCopyForEachReplica() throws Exception {
        List<Replica> replicas = withCopies(432);
        for (int round = 0; round < 5; round++) {
            Row row = renewAtOnce(
                    replicas, new Update(List.of(new Step(Place.PLAIN, new TypeChange.Renew(false))), 2 * HOUR));
            assertThat(row.leaves()).hasSize(3);
            assertThat(Encoding.encodeRow(row)[0]).as("the version of the row").isEqualTo((byte) 2);
        }
    }

    @Test
    void equalValuesOfDifferentWritesAreNoCopies() throws Exception {
        Replica replica = new Replica(1, 0);
        Update beside = new Update(List.of(new Step(Place.PLAIN, new TypeChange.PutBeside(VALUE))));
        replica.update(beside, 1);
        replica.update(beside, 2);
        assertThat(replica.update(Update.renewal(HOUR), 3).leaves()).hasSize(2);
    }

    @Test
    void aLeafThatWasPassedOnWithoutItsRenewalJoinsInAnyOrder() {
        Leaf written = new Leaf(new Dot(new Actor(1, 1), 1), Bytes.EMPTY, HybridTime.ZERO, VALUE, HOUR);
        Leaf stripped = written.expiring(0, null);
        assertThat(written.join(stripped)).isEqualTo(stripped.join(written)).isEqualTo(stripped);
    }
}
