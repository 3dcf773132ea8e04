package io.dotkv.redis.cluster;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import io.dotkv.redis.cluster.ClusterShard.ListedNode;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Shards in the formats of a Redis cluster.
 *
 * @param shown gives the address under which the client reaches a node
 */
public record ShardReplies(List<ClusterShard> listed, UnaryOperator<HostPort> shown) {
    /** The replication offset of every node. Lettuce takes a replica with the offset 0 for one that has no data yet. */
    public static final int OFFSET = 1;

    public ShardReplies(ClusterShard only, UnaryOperator<HostPort> shown) {
        this(List.of(only), shown);
    }

    /** {@code CLUSTER SLOTS}. */
    public Reply slots() {
        SortedMap<Integer, Reply> runs = new TreeMap<>();
        for (ClusterShard shard : listed) {
            List<Reply> nodes = shard.members().stream().map(this::entryOf).toList();
            for (SlotSet.SlotRun run : shard.slots().runs()) {
                runs.put(
                        run.first(),
                        Reply.array(Stream.concat(endsOf(run), nodes.stream()).toList()));
            }
        }
        return Reply.array(List.copyOf(runs.values()));
    }

    private Reply entryOf(ListedNode member) {
        HostPort address = shown.apply(member.address());
        return array(Reply.text(address.host()), Reply.of(address.port()), Reply.text(member.id()), map());
    }

    private static Stream<Reply> endsOf(SlotSet.SlotRun run) {
        return Stream.of(Reply.of(run.first()), Reply.of(run.last()));
    }

    /** {@code CLUSTER SHARDS}. */
    public Reply shards() {
        return Reply.array(listed.stream().map(this::fieldsOf).toList());
    }

    private Reply fieldsOf(ClusterShard shard) {
        List<Reply> slots =
                shard.slots().runs().stream().flatMap(ShardReplies::endsOf).toList();
        List<Reply> nodes =
                shard.members().stream().map(member -> fieldsOf(shard, member)).toList();
        return map(new Field("slots", Reply.array(slots)), new Field("nodes", Reply.array(nodes)));
    }

    private Reply fieldsOf(ClusterShard shard, ListedNode member) {
        HostPort address = shown.apply(member.address());
        return map(
                new Field("id", Reply.text(member.id())),
                new Field("port", Reply.of(address.port())),
                new Field("ip", Reply.text(address.host())),
                new Field("endpoint", Reply.text(address.host())),
                new Field("role", Reply.text(member.equals(shard.primary()) ? "master" : "replica")),
                new Field("replication-offset", Reply.of(OFFSET)),
                new Field("health", Reply.text(member.isFailed() ? "fail" : "online")));
    }

    /** {@code CLUSTER NODES}. */
    public Reply nodes() {
        return Reply.text(listed.stream().flatMap(this::linesOf).collect(Collectors.joining("\n", "", "\n")));
    }

    /** {@code CLUSTER REPLICAS}. */
    public Reply replicasOf(String id) {
        for (ClusterShard shard : listed) {
            if (shard.primary().id().equals(id)) {
                return Reply.array(linesOf(shard).skip(1).map(Reply::text).toList());
            } else if (shard.replicas().stream().anyMatch(member -> member.id().equals(id))) {
                return new Reply.Failed("ERR The specified node is not a master");
            }
        }
        return new Reply.Failed("ERR Unknown node");
    }

    private Stream<String> linesOf(ClusterShard shard) {
        return shard.members().stream().map(member -> lineOf(shard, member));
    }

    /** There is no port of a cluster bus, and there are no pings and no epochs. Their fields are 0. */
    private String lineOf(ClusterShard shard, ListedNode member) {
        boolean isPrimary = member.equals(shard.primary());
        String flags = (member.isOwn() ? "myself," : "")
                + (isPrimary ? "master" : "slave")
                + (member.isFailed() ? ",fail" : "");
        // If a replica takes some slots of its primary, Redisson goes on reading the other slots there.
        // It ignores a replica that names no primary.
        boolean namesPrimary = !isPrimary && listed.size() == 1;
        String line = String.join(
                " ",
                member.id(),
                endpointOf(shown.apply(member.address())) + "@0",
                flags,
                namesPrimary ? shard.primary().id() : "-",
                "0 0 0 connected");
        return isPrimary ? line + " " + shard.slots() : line;
    }

    /** {@code CLUSTER MYSHARDID}. A shard has the id of its primary. */
    public Reply ownShardId() {
        return Reply.text(listed.stream()
                .filter(shard -> shard.members().stream().anyMatch(ListedNode::isOwn))
                .findFirst()
                .orElse(listed.getFirst())
                .primary()
                .id());
    }

    /** The address of the primary, if the answering node is listed as a replica. */
    public Optional<HostPort> ownPrimary() {
        return listed.stream()
                .filter(shard -> shard.replicas().stream().anyMatch(ListedNode::isOwn))
                .findFirst()
                .map(shard -> shown.apply(shard.primary().address()));
    }

    /** The error that sends the command for a key to the primary of its slot. */
    public Reply.Failed moved(byte[] key) {
        int slot = RedisSlots.of(key);
        ClusterShard owner = listed.stream()
                .filter(shard -> shard.slots().has(slot))
                .findFirst()
                .orElseThrow();
        return new Reply.Failed(
                "MOVED " + slot + " " + endpointOf(shown.apply(owner.primary().address())));
    }

    /** Redis writes an IPv6 address without brackets. */
    private static String endpointOf(HostPort address) {
        return address.host() + ":" + address.port();
    }

    private static Reply array(Reply... items) {
        return Reply.array(List.of(items));
    }

    private record Field(String name, Reply value) {}

    private static Reply map(Field... fields) {
        return new Reply.Items(
                Reply.Shape.MAP,
                Stream.of(fields)
                        .flatMap(field -> Stream.of(Reply.text(field.name), field.value))
                        .toList());
    }
}
