package io.dotkv.redis.shard;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.ClusterShard;
import io.dotkv.redis.cluster.ShardReplies;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.SlotShare;
import io.dotkv.redis.transaction.TransactionCommands;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One connection of the shard port: which of its commands are redirected, and which nodes it is told. */
public final class ShardClient implements SlotShare {

    private final LocalShard node;
    private final String reachedHost;
    private final BooleanSupplier needsOneShard;

    ShardClient(LocalShard node, String reachedHost, BooleanSupplier needsOneShard) {
        this.needsOneShard = needsOneShard;
        this.node = node;
        this.reachedHost = reachedHost;
    }

    @Override
    public SlotSet covered() {
        return needsOneShard.getAsBoolean() ? SlotSet.ALL : node.view().map().covered();
    }

    @Override
    public SlotSet scan() {
        node.noteScan();
        return needsOneShard.getAsBoolean() ? SlotSet.ALL : node.view().scanned();
    }

    @Override
    public boolean countsOwnSubscribers() {
        return true;
    }

    @Override
    public void changedFunctions(Request request) {
        node.changedFunctions(request);
    }

    @Override
    public boolean takeRepeat(Request request) {
        return node.takeRepeat(request);
    }

    @Override
    public Reply.@Nullable Failed admit(Session session, CommandSpec command, Request request) {
        if (session.database() != 0) {
            return null;
        }
        LocalShard.ShardView view = node.view();
        List<Bytes> keys = command.keys().in(request);
        if (hasAll(view.homes(), keys)) {
            return null;
        }
        int slot = RedisSlots.of(keys.getFirst().array());
        ShardOffer home = view.kept().has(slot) || needsOneShard.getAsBoolean()
                ? null
                : view.map().otherHomeOf(slot);
        boolean isReplicaRead = session.readsAtReplicas()
                && command.has(CommandSpec.Flag.READONLY)
                && view.map().covered().has(slot);
        if (home != null && hasAll(home.homes(), keys) && node.responds(home) && !isReplicaRead && !isBound(session)) {
            return replies(view.map()).moved(keys.getFirst().array());
        }
        node.passedOn().increment();
        return null;
    }

    private static boolean hasAll(SlotSet slots, List<Bytes> keys) {
        for (Bytes key : keys) {
            if (!slots.hasKey(key)) {
                return false;
            }
        }
        return true;
    }

    /** A transaction ends at the node that has taken its first command, whatever its later keys and their homes. */
    private static boolean isBound(Session session) {
        return session.queuedCommands() > 0 || TransactionCommands.watchedKeys(session) > 0;
    }

    /** Empty if this node cannot name a primary for each slot. */
    public Optional<ShardReplies> replies() {
        SlotMap map = node.view().map();
        return map.shards().isEmpty() ? Optional.empty() : Optional.of(replies(map));
    }

    /** If all nodes run on one machine, the client is given the address that it uses for that machine. */
    private ShardReplies replies(SlotMap map) {
        boolean isAsReached = map.isOneMachine() && !node.isAdvertised();
        return new ShardReplies(
                needsOneShard.getAsBoolean() ? List.of(ClusterShard.merged(map.shards())) : map.shards(),
                address -> isAsReached ? new HostPort(reachedHost, address.port()) : address);
    }

    /** The address that this node offers. */
    public HostPort own() {
        return node.view().map().own();
    }

    public boolean isServing() {
        return node.view().map().isServing();
    }

    /** How many commands of database 0 the port has taken with a key of which this node was not the home. */
    public long passedOn() {
        return node.passedOn().sum();
    }
}
