package io.dotkv.redis.cluster;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import io.dotkv.redis.cluster.ClusterShard.ListedNode;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A shard in the formats of a Redis cluster.
 *
 * @param shown gives the address under which the client reaches a node
 */
public record ShardReplies(ClusterShard shard, UnaryOperator<HostPort> shown) {
    /** The replication offset of every node. Lettuce takes a replica with the offset 0 for one that has no data yet. */
    public static final int OFFSET = 1;

    private static final int LAST_SLOT = RedisSlots.COUNT - 1;

    /** {@code CLUSTER SLOTS}. */
    public Reply slots() {
        Stream<Reply> nodes = shard.members().stream().map(member -> {
            HostPort address = shown.apply(member.address());
            return array(Reply.text(address.host()), Reply.of(address.port()), Reply.text(member.id()), map());
        });
        return array(Reply.array(Stream.concat(Stream.of(Reply.of(0), Reply.of(LAST_SLOT)), nodes)
                .toList()));
    }

    /** {@code CLUSTER SHARDS}. */
    public Reply shards() {
        Reply nodes = Reply.array(shard.members().stream().map(this::fieldsOf).toList());
        return array(map(new Field("slots", array(Reply.of(0), Reply.of(LAST_SLOT))), new Field("nodes", nodes)));
    }

    private Reply fieldsOf(ListedNode member) {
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
        return Reply.text(shard.members().stream().map(this::lineOf).collect(Collectors.joining("\n", "", "\n")));
    }

    /** {@code CLUSTER REPLICAS}. */
    public Reply replicasOf(String id) {
        if (!shard.primary().id().equals(id)) {
            boolean isKnown =
                    shard.replicas().stream().anyMatch(member -> member.id().equals(id));
            return new Reply.Failed(isKnown ? "ERR The specified node is not a master" : "ERR Unknown node");
        }
        return Reply.array(
                shard.replicas().stream().map(this::lineOf).map(Reply::text).toList());
    }

    /** There is no port of a cluster bus, and there are no pings and no epochs. Their fields are 0. */
    private String lineOf(ListedNode member) {
        boolean isPrimary = member.equals(shard.primary());
        String flags = (member.isOwn() ? "myself," : "")
                + (isPrimary ? "master" : "slave")
                + (member.isFailed() ? ",fail" : "");
        String line = String.join(
                " ",
                member.id(),
                endpointOf(member) + "@0",
                flags,
                isPrimary ? "-" : shard.primary().id(),
                "0 0 0 connected");
        return isPrimary ? line + " 0-" + LAST_SLOT : line;
    }

    /** The error that sends the command for a key to the primary. */
    public Reply moved(byte[] key) {
        return new Reply.Failed("MOVED " + RedisSlots.of(key) + " " + endpointOf(shard.primary()));
    }

    /** Redis writes an IPv6 address without brackets. */
    private String endpointOf(ListedNode member) {
        HostPort address = shown.apply(member.address());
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
