package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.ClusterShard;
import io.dotkv.redis.cluster.ShardReplies;
import io.dotkv.redis.connection.LocalSentinel.Answer;
import io.dotkv.redis.keys.KeyspaceCommands;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Redirection;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.shard.LocalShard;
import io.dotkv.redis.shard.ShardClient;
import java.util.List;
import java.util.Optional;

/**
 * {@code CLUSTER} and {@code MOVED} of a node in cluster mode, in which the node presents itself to clients as a member
 * of a Redis Cluster. A client is shown one <i>primary</i> with all slots, and the other nodes as its replicas. The
 * {@link LocalSentinel} tells which nodes of this region serve Redis clients at present, the <i>candidates</i>. If
 * the node has a shard port, both ports name the shard ports instead. Any thread.
 */
public record ClusterModeCommand(LocalSentinel sentinel, NodeFacts node, RedisPort port) implements Redirection {

    Subcommands subcommands() {
        Subcommands all = new Subcommands("cluster");
        all.add("INFO", 0, 0, (client, _) -> info(client));
        all.add("SLOTS", 0, 0, (client, _) -> replies(client).slots());
        all.add("SHARDS", 0, 0, (client, _) -> replies(client).shards());
        all.add("NODES", 0, 0, (client, _) -> replies(client).nodes());
        for (String word : List.of("REPLICAS", "SLAVES")) {
            all.add(
                    word + " <node-id>",
                    1,
                    1,
                    (client, words) -> replies(client).replicasOf(Subcommands.text(words.getFirst())));
        }
        all.add(
                "MYID",
                0,
                0,
                (client, _) -> Reply.text(ClusterShard.idOf(
                        client.session().share() instanceof ShardClient shard
                                ? shard.own()
                                : sentinel.answer().own())));
        all.add("MYSHARDID", 0, 0, (client, _) -> replies(client).ownShardId());
        all.addLater(
                "COUNTKEYSINSLOT <slot>",
                1,
                1,
                (client, words) ->
                        KeyspaceCommands.countInSlot(client.session(), slotIn(words.getFirst(), "ERR Invalid slot")));
        all.addLater("GETKEYSINSLOT <slot> <count>", 2, 2, (client, words) -> {
            String error = "ERR Invalid slot or number of keys";
            int slot = slotIn(words.getFirst(), error);
            long count = Argument.integer(words.getLast());
            CommandException.unless(count >= 0, error);
            return KeyspaceCommands.keysInSlot(client.session(), slot, count);
        });
        all.add(
                "KEYSLOT <key>",
                1,
                1,
                (_, words) -> Reply.of(RedisSlots.of(words.getFirst().array())));
        return all;
    }

    private static int slotIn(Bytes word, String error) {
        long slot = Argument.integer(word);
        CommandException.unless(slot >= 0 && slot < RedisSlots.COUNT, error);
        return (int) slot;
    }

    /**
     * If this node cannot serve and a command with keys has changed nothing, replaces the error by {@code MOVED}. After
     * {@code TRYAGAIN}, cluster clients would stay at this node. The shard port names only homes that respond, so it
     * replies {@code CLUSTERDOWN}, after which clients ask for the nodes again.
     */
    @Override
    public Reply insteadOf(Session session, CommandSpec command, Request request, Reply.Failed error) {
        if (!Reply.hasCause(error, Reply.Cause.NOT_APPLIED)
                || !(session.connection() instanceof ClientConnection client)) {
            return error;
        }
        if (session.share() instanceof ShardClient shard) {
            return shard.isServing() ? error : new Reply.Failed(error.text().replaceFirst("^TRYAGAIN", "CLUSTERDOWN"));
        } else if (!node.isClusterMode()) {
            return error;
        }
        Answer answer = sentinel.answer();
        if (answer.isServing() || answer.candidates().isEmpty()) {
            return error;
        }
        List<Bytes> keys = command.keys().in(request);
        return keys.isEmpty()
                ? error
                : replies(client, answer).moved(keys.getFirst().array());
    }

    /**
     * The address of the primary, if {@code INFO} has to tell this client that the node is a replica. That is only so
     * for StackExchange.Redis, which takes the roles from {@code INFO}, and would list each key once for each master.
     * Other clients are always told {@code master}, since those without cluster mode refuse to write to a replica.
     */
    Optional<HostPort> primaryFor(ClientConnection client) {
        return node.isClusterFor(client.session()) && client.profile().library().startsWith("SE.Redis")
                ? knownTo(client).flatMap(ShardReplies::ownPrimary)
                : Optional.empty();
    }

    /**
     * Fails if no serving node is known, so that client libraries ask their next node. Some libraries would accept an
     * empty list of nodes as true.
     */
    private ShardReplies replies(ClientConnection client) {
        return knownTo(client)
                .orElseThrow(() -> new CommandException("CLUSTERDOWN This node knows of no node that serves."));
    }

    private Optional<ShardReplies> knownTo(ClientConnection client) {
        Optional<LocalShard> shard = port.shard();
        if (shard.isPresent()) {
            return shard.get()
                    .connect(HostPort.parse(client.localAddress()).host(), client.profile()::miscountsPrimaries)
                    .replies();
        }
        Answer answer = sentinel.ask(List.of());
        return answer.candidates().isEmpty() ? Optional.empty() : Optional.of(replies(client, answer));
    }

    private ShardReplies replies(ClientConnection client, Answer answer) {
        String peer = client.login().peer();
        ClusterShard shard = node.peers().home().get().isPresent()
                ? ClusterShard.ofFirst(answer.candidates(), answer.own())
                : ClusterShard.ofHost(peer.substring(0, peer.lastIndexOf(':')), answer.candidates(), answer.own());
        return new ShardReplies(shard, address -> answer.addressFor(client.localAddress(), address));
    }

    private Reply info(ClientConnection client) {
        List<ClusterShard> shards = knownTo(client).map(ShardReplies::listed).orElse(List.of());
        return client.session().share() instanceof ShardClient shard
                ? info(shards, shard.isServing(), "dotkv_passed_on:" + shard.passedOn() + "\r\n")
                : info(shards, sentinel.answer().isServing(), "");
    }

    private static Reply info(List<ClusterShard> shards, boolean isServing, String furtherLines) {
        int known = Math.max(
                1, shards.stream().mapToInt(shard -> shard.members().size()).sum());
        int served = isServing ? RedisSlots.COUNT : 0;
        return Reply.text(String.join(
                "\r\n",
                "cluster_state:" + (isServing ? "ok" : "fail"),
                "cluster_slots_assigned:" + RedisSlots.COUNT,
                "cluster_slots_ok:" + served,
                "cluster_slots_pfail:0",
                "cluster_slots_fail:" + (RedisSlots.COUNT - served),
                "cluster_known_nodes:" + known,
                "cluster_size:" + Math.max(1, shards.size()),
                "cluster_current_epoch:0",
                "cluster_my_epoch:0",
                furtherLines));
    }
}
