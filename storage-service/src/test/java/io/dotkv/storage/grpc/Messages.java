package io.dotkv.storage.grpc;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowTally;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.grpc.packed.PackedFrame;
import io.dotkv.storage.grpc.packed.PackedRecord;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Draws and makes requests and answers of the storage layer. */
public final class Messages {
    /** The first message of a storage that takes no packed calls. */
    static final ExchangeResponse GREETING =
            ExchangeResponse.newBuilder().setFormat(Feature.CURRENT_FORMAT).build();

    static final Key KEY = Key.of("cart:42");
    static final Actor ACTOR = new Actor(1, 1);

    private Messages() {}

    public static Requests.Read read(long deadlineNanos) {
        return new Requests.Read(7, KEY, deadlineNanos);
    }

    static Requests.Apply apply(long counter, long deadlineNanos) {
        return new Requests.Apply(7, put(counter), "", deadlineNanos);
    }

    public static Requests.Mutate mutate(String value, String requestId, long deadlineNanos) {
        return new Requests.Mutate(7, KEY, Optional.of(Bytes.utf8(value)), Optional.empty(), requestId, deadlineNanos);
    }

    static List<PackedRecord> packedIn(ExchangeRequest request) {
        try {
            return PackedFrame.decode(request.getPacked());
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    static Delta put(long counter) {
        return put(counter, "value " + counter);
    }

    static Delta put(long counter, String value) {
        return MultiValueRegister.replaceCovered(
                KEY, new Dot(ACTOR, counter), HybridTime.ofMillis(counter), Bytes.utf8(value), VersionVector.NONE);
    }

    public static Requests.Read read(RandomSource random) {
        return new Requests.Read(placement(random), Samples.key(random), random.nextLong());
    }

    public static Requests.Mutate mutate(RandomSource random) {
        if (random.nextInt(2) == 0) {
            return new Requests.Mutate(
                    placement(random),
                    Samples.key(random),
                    new Mutation.Typed<>(update(random)),
                    "request " + random.nextInt(1000),
                    random.nextLong());
        }
        return new Requests.Mutate(
                placement(random),
                Samples.key(random),
                random.nextInt(4) == 0 ? Optional.empty() : Optional.of(Samples.bytes(random, 30)),
                random.nextInt(2) == 0 ? Optional.empty() : Optional.of(Samples.dotSet(random)),
                "request " + random.nextInt(1000),
                random.nextLong());
    }

    static Update update(RandomSource random) {
        List<Step> steps = new ArrayList<>();
        int count = 1 + random.nextInt(4);
        while (steps.size() < count) {
            List<Bytes> fields = new ArrayList<>();
            while (random.nextInt(2) == 0 && fields.size() < Place.MAX_DEPTH) {
                fields.add(name(random));
            }
            List<DataType> types = List.copyOf(EnumSet.range(DataType.REGISTER, DataType.MAP));
            DataType type = types.get(random.nextInt(types.size()));
            TypeChange change = random.nextInt(5) == 0 ? new TypeChange.Clear() : change(type, random);
            steps.add(new Step(new Place(fields, type), change));
        }
        return new Update(steps);
    }

    private static TypeChange change(DataType type, RandomSource random) {
        return switch (type) {
            case SORTED_SET, LIST, STREAM -> throw new IllegalArgumentException("no update changes a " + type);
            case REGISTER ->
                random.nextInt(2) == 0
                        ? new TypeChange.Put(Samples.bytes(random, 20))
                        : new TypeChange.PutBeside(Samples.bytes(random, 20));
            case LAST_WRITE -> new TypeChange.Put(Samples.bytes(random, 20));
            case COUNTER -> new TypeChange.Increase(random.nextLong());
            case ADD_WINS_SET, REMOVE_WINS_SET ->
                random.nextInt(2) == 0 ? new TypeChange.Add(name(random)) : new TypeChange.Remove(name(random));
            case ENABLE_WINS_FLAG, DISABLE_WINS_FLAG -> new TypeChange.Switch(random.nextInt(2) == 0);
            case MAP -> new TypeChange.Remove(name(random));
        };
    }

    private static Bytes name(RandomSource random) {
        return Bytes.wrap(Samples.array(random, 1 + random.nextInt(6)));
    }

    static Requests.Apply apply(RandomSource random) {
        return new Requests.Apply(
                placement(random),
                Samples.delta(random),
                random.nextInt(2) == 0 ? "" : "request " + random.nextInt(1000),
                random.nextLong());
    }

    static Requests.Scan scan(RandomSource random) {
        return new Requests.Scan(
                placement(random),
                Samples.bytes(random, 5),
                Samples.bytes(random, 5),
                1 + random.nextInt(10_000),
                Set.copyOf(partitions(random)),
                random.nextLong(),
                new ScanRange(Samples.bytes(random, 5), Samples.bytes(random, 5), random.nextInt(2) == 0),
                random.nextInt(2) == 0,
                List.of(ScanMode.values()).get(random.nextInt(ScanMode.values().length)));
    }

    static Assignment mandate(RandomSource random) {
        return new Assignment(
                String.format("%032x", random.nextLong() >>> 1),
                new NodeId("node-" + random.nextInt(9)),
                1 + random.nextInt(9),
                random.nextInt(9),
                random.nextLong(),
                placement(random),
                256,
                partitions(random).stream()
                        .map(partition -> held(partition, random))
                        .toList(),
                partitions(random).stream()
                        .map(partition -> new ReleasedPartition(partition, placement(random)))
                        .toList(),
                retirements(random));
    }

    private static HeldPartition held(PartitionId partition, RandomSource random) {
        HeldPartition.Donors donors =
                new HeldPartition.Donors(List.of(1 + random.nextInt(9), 10 + random.nextInt(9)), random.nextInt(3));
        HeldPartition.Regional regional =
                new HeldPartition.Regional(donors, List.of(2), List.of(List.of(3, 4)), random.nextInt(2) == 0);
        return new HeldPartition(
                partition,
                placement(random),
                random.nextInt(2) == 0,
                List.of(1 + random.nextInt(9)),
                donors,
                Optional.of(regional).filter(_ -> random.nextInt(2) == 0));
    }

    private static Retirements retirements(RandomSource random) {
        Retirements retirements = Retirements.NONE.at(random.nextInt(100));
        for (int node = random.nextInt(3); node > 0; node--) {
            int floor = 1 + random.nextInt(3);
            retirements = floor == 1 ? retirements : retirements.withFloor(new Actor(node, floor));
            Actor first = new Actor(node, floor + 1 + random.nextInt(9));
            SortedMap<PartitionId, DotSet> ends = new TreeMap<>();
            partitions(random)
                    .forEach(partition ->
                            ends.put(partition, Samples.dotSet(random).before(first)));
            Retirement.State state = random.nextInt(2) == 0 ? Retirement.State.OPEN : Retirement.State.COMMITTED;
            retirements = random.nextInt(2) == 0
                    ? retirements
                    : retirements.with(new Retirement(first, 1 + random.nextInt(9), state, ends));
        }
        return retirements;
    }

    static Requests.Pull pull(RandomSource random) {
        List<PartitionClock> clocks = new ArrayList<>();
        for (PartitionId partition : partitions(random)) {
            clocks.add(new PartitionClock(
                    partition,
                    Samples.dotSet(random),
                    "replica " + random.nextInt(9),
                    random.nextInt(2) == 0,
                    List.of(),
                    DotSet.EMPTY,
                    placement(random)));
        }
        return new Requests.Pull(placement(random), 1 + random.nextInt(9), clocks);
    }

    static PullMessage pullMessage(RandomSource random) {
        PartitionId partition = new PartitionId(random.nextInt(256));
        return switch (random.nextInt(3)) {
            case 0 -> rows(random, partition);
            case 1 ->
                new PullMessage.End(
                        partition,
                        random.nextLong(),
                        random.nextInt(9),
                        random.nextInt(2) == 0,
                        Samples.dotSet(random),
                        random.nextInt(2) == 0,
                        1 + random.nextInt(9),
                        "replica " + random.nextInt(9),
                        placement(random));
            default ->
                new PullMessage.Unavailable(partition, new Refusal(Refusal.Reason.NOT_A_REPLICA, 3, "moved away"));
        };
    }

    private static PullMessage.Rows rows(RandomSource random, PartitionId partition) {
        Map<Key, Delta> deltas = new TreeMap<>();
        int count = random.nextInt(4);
        for (int index = 0; index < count; index++) {
            Delta delta = Samples.delta(random);
            deltas.put(delta.key(), delta);
        }
        Optional<PullMessage.KeyRange> whole = random.nextInt(2) == 0
                ? Optional.empty()
                : Optional.of(new PullMessage.KeyRange(
                        Bytes.EMPTY,
                        random.nextInt(2) == 0
                                ? Optional.empty()
                                : Optional.of(deltas.keySet().stream()
                                        .reduce(KEY, (left, right) -> left.compareTo(right) > 0 ? left : right)
                                        .bytes()),
                        Samples.dotSet(random)));
        return new PullMessage.Rows(
                partition, random.nextLong(), List.copyOf(deltas.values()), whole, DotSet.EMPTY, List.of());
    }

    /** Rows as a storage sends them: contexts have a base in common, and leaves are events. */
    static PullMessage.Rows rowsWithABase(RandomSource random, PartitionId partition) {
        PullMessage.Rows rows = rows(random, partition);
        DotSet base = Samples.dotSet(random).with(Samples.dot(random));
        List<Delta> deltas = new ArrayList<>();
        for (Delta delta : rows.deltas()) {
            List<Dot> events = new ArrayList<>(delta.events());
            events.removeAll(delta.leaves().stream().map(Leaf::dot).toList());
            delta.leaves().forEach(leaf -> events.add(leaf.dot()));
            deltas.add(new Delta(delta.key(), delta.leaves(), delta.context().union(base), events));
        }
        return new PullMessage.Rows(partition, rows.answer(), deltas, rows.whole(), base, List.of());
    }

    static RowPage page(RandomSource random) {
        List<RowPage.KeyedRow> rows = new ArrayList<>();
        Set<Key> keys = new TreeSet<>();
        int count = random.nextInt(4);
        for (int index = 0; index < count; index++) {
            keys.add(Samples.key(random));
        }
        for (Key key : keys) {
            rows.add(new RowPage.KeyedRow(key, Samples.row(random)));
        }
        Map<PartitionId, DotSet> covered = new TreeMap<>();
        for (PartitionId partition : partitions(random)) {
            covered.put(partition, Samples.dotSet(random));
        }
        Map<PartitionId, RowTally> tallies = new TreeMap<>();
        covered.keySet()
                .forEach(partition -> tallies.put(
                        partition,
                        new RowTally(
                                random.nextInt(10_000), random.nextLong(), Key.of("last"), random.nextInt(2) == 0)));
        return new RowPage(rows, random.nextInt(2) == 0, covered, tallies);
    }

    private static List<PartitionId> partitions(RandomSource random) {
        Set<PartitionId> partitions = new TreeSet<>();
        int count = random.nextInt(4);
        for (int index = 0; index < count; index++) {
            partitions.add(new PartitionId(random.nextInt(256)));
        }
        return List.copyOf(partitions);
    }

    private static long placement(RandomSource random) {
        return random.nextLong() >>> 1;
    }
}
