package io.dotkv.cluster.api.state;

import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.ports.RandomSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** States for tests. A node's instance is its name and the number of its disk. */
public final class States {
    private States() {}

    public static NodeId node(String name) {
        return new NodeId(name);
    }

    public static AcceptorId acceptor(String name) {
        return new AcceptorId(node(name), name + "-1");
    }

    /** The first state of a cluster of those founders. */
    public static ClusterState formedBy(String... names) {
        return ClusterState.first(formation(names));
    }

    /** The same with regions, which are the first two letters of the names. */
    public static ClusterState formedIn(String... names) {
        return ClusterState.first(formation(names)
                .in(Arrays.stream(names).map(name -> name.substring(0, 2)).toList(), RegionReplicas.NONE));
    }

    public static Formation formation(String... names) {
        List<NodeId> founders = Arrays.stream(names).map(NodeId::new).toList();
        return new Formation(
                "ab".repeat(16),
                Bytes.wrap(new byte[32]),
                founders,
                Arrays.stream(names).map(name -> name + "-1").toList(),
                4,
                3);
    }

    /** The same with counts such as {@code eu=3,us=3}. The first two letters of a founder's name are its region. */
    private static ClusterState formedIn(String counts, String... names) {
        Formation plain = new Formation(
                "ab".repeat(16),
                Bytes.wrap(new byte[32]),
                Arrays.stream(names).map(NodeId::new).toList(),
                Arrays.stream(names).map(name -> name + "-1").toList(),
                4,
                3);
        return ClusterState.first(plain.in(
                Arrays.stream(names).map(name -> name.substring(0, 2)).toList(), RegionReplicas.parse(counts)));
    }

    /** The first state of a cluster with so many nodes in its regions, named eu1, eu2 and so on. */
    public static ClusterState withRegions(String counts, String nodes) {
        return formedIn(
                counts,
                RegionReplicas.parse(nodes).counts().stream()
                        .flatMap(count ->
                                IntStream.rangeClosed(1, count.replicas()).mapToObj(index -> count.region() + index))
                        .sorted()
                        .toArray(String[]::new));
    }

    public static MemberChange.Join join(String name) {
        return new MemberChange.Join(node(name), name + "-1", Optional.empty());
    }

    public static MemberChange.Boot boot(String name, int after, long life) {
        return new MemberChange.Boot(node(name), name + "-1", after, life, "storage of " + name, 0);
    }

    /** A member wants to leave. */
    public static MemberChange.SetLeaving leaving(String name) {
        return new MemberChange.SetLeaving(node(name), name + "-1", true);
    }

    /** One partition begins to move to the members with these numbers. */
    public static LayoutChange.Move move(long after, PartitionId partition, Integer... target) {
        return new LayoutChange.Move(after, new TreeMap<>(Map.of(partition, List.of(target))));
    }

    /** The state after all of the changes, which must not be refused. */
    public static ClusterState after(ClusterState state, StateChange... changes) {
        ClusterState result = state;
        for (StateChange change : changes) {
            result = ((StateChange.Outcome.Changed) change.apply(result)).state();
        }
        return result;
    }

    /** The retirement of a node's actors before one is opened, with these as the ends of partition 0. */
    public static RetirementChange.Open open(int node, int below, long attempt, DotSet ends) {
        SortedMap<PartitionId, DotSet> all =
                new TreeMap<>(ends.isEmpty() ? Map.of() : Map.of(new PartitionId(0), ends));
        return new RetirementChange.Open(
                new Retirement(new Actor(node, below), attempt, Retirement.State.OPEN, all), 1);
    }

    private static StateChange randomRetirement(ClusterState state, RandomSource random) {
        int number = 1 + random.nextInt(4);
        long attempt = state.retirements().of(number).map(Retirement::attempt).orElse(1L + random.nextInt(2));
        return switch (random.nextInt(6)) {
            case 0 -> new RetirementChange.Abort(number, attempt);
            case 1, 2 -> new RetirementChange.Commit(number, attempt);
            case 3 -> new RetirementChange.RaiseFloor(number, attempt);
            default -> {
                int below = 2 + random.nextInt(2);
                DotSet ends = DotSet.upTo(new Actor(number, 1), random.nextInt(3))
                        .with(new Dot(new Actor(number, below - 1), 7));
                yield new RetirementChange.Open(
                        open(number, below, attempt, ends).retirement(),
                        state.layout().version());
            }
        };
    }

    private static StateChange randomMove(ClusterState state, RandomSource random) {
        long version = state.layout().version();
        PartitionId partition = new PartitionId(random.nextInt(4));
        Integer[] target = IntStream.range(0, 1 + random.nextInt(4))
                .map(index -> 1 + random.nextInt(8))
                .distinct()
                .boxed()
                .toArray(Integer[]::new);
        return switch (state.layout().placementOf(partition.number()).phase()) {
            case STABLE -> move(version, partition, target);
            case JOINING, LEAVING ->
                random.nextInt(3) == 0
                        ? new LayoutChange.Abort(version, List.of(partition))
                        : new LayoutChange.Advance(version, List.of(partition));
            case RETURNING -> new LayoutChange.Advance(version, List.of(partition));
        };
    }

    private static StateChange randomChange(ClusterState state, RandomSource random) {
        String name = Character.toString('a' + random.nextInt(10));
        String other = Character.toString('a' + random.nextInt(10));
        return switch (random.nextInt(19)) {
            case 0 -> new MemberChange.Leave(node(name), name + "-1", random.nextInt(2) == 0);
            case 1 -> new MemberChange.Remove(node(name), name + "-1", random.nextInt(2) == 0);
            case 2, 3 ->
                boot(name, state.member(node(name)).map(RegisteredMember::boot).orElse(0), random.nextLong());
            case 4 -> new AcceptorChange.Add(acceptor(name));
            case 5 -> new AcceptorChange.Replace(acceptor(name), acceptor(other));
            case 6 -> new AcceptorChange.EndHandover();
            case 7 ->
                random.nextInt(2) == 0
                        ? leaving(name)
                        : new MemberChange.SetRole(
                                node(name),
                                name + "-1",
                                new MemberRole("zone-" + random.nextInt(3), random.nextInt(300), false));
            case 8, 9, 10 -> randomMove(state, random);
            case 11, 12, 13, 14 -> randomRetirement(state, random);
            case 15 ->
                new MemberChange.SetFallback(
                        node(name),
                        name + "-1",
                        state.member(node(name)).map(RegisteredMember::fallback).orElse(0L),
                        random.nextInt(3) > 0);
            case 16 -> new LayoutChange.SetMoves(state.moves(), settings(random));
            default -> join(name);
        };
    }

    /** Some way in which partitions move. */
    public static MoveSettings settings(RandomSource random) {
        long lowest = MoveSettings.LOWEST_BYTES_PER_SECOND;
        return new MoveSettings(random.nextInt(2) == 0, random.nextInt(2) * (lowest + random.nextInt(1_000)));
    }

    /** A state that random changes have made. */
    public static ClusterState random(RandomSource random) {
        ClusterState state = formedBy("a", "b", "c");
        if (random.nextInt(2) == 0) {
            state = after(state, boot("a", 0, 1), boot("a", 1, 2), boot("b", 0, 1), boot("b", 1, 2));
        }
        if (state.version() > 1 && random.nextInt(2) == 0) {
            state = after(
                    state,
                    open(1, 2, 9, DotSet.EMPTY),
                    new RetirementChange.Commit(1, 9),
                    new RetirementChange.RaiseFloor(1, 9));
        }
        for (int count = random.nextInt(40); count > 0; count--) {
            if (randomChange(state, random).apply(state) instanceof StateChange.Outcome.Changed changed) {
                state = changed.state();
            }
        }
        return state;
    }
}
