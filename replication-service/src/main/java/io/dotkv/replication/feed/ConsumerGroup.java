package io.dotkv.replication.feed;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.ReplicationStatus.GroupStatus;
import io.dotkv.replication.api.Watch;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A state of a consumer group, and the transactions that change it. It is a group of strict keys:
 *
 * <pre>
 * filter       8 bytes hash of what it watches; the group exists while it has this key.
 *              Then, optionally: 1 byte mode, 1 byte whether it is exact, the prefix
 * owner        the name of the user that created it; absent or empty if all its readers may use it
 * created      8 bytes wall time, or 0. Then, optionally: 8 bytes wall time of the commit that wrote this key
 * positions    the committed position of each partition
 * generations  the {@link Generation} of each of these commits
 * member NAME  empty, with a time to live
 * </pre>
 *
 * <p>The optional parts have no keys of their own, because a node that does not know them must delete them too.
 */
public record ConsumerGroup(Group keys) {
    private static final long MEMBER_MILLIS = 10_000;
    private static final Bytes FILTER = Bytes.utf8("filter");
    private static final Bytes OWNER = Bytes.utf8("owner");
    private static final Bytes CREATED = Bytes.utf8("created");
    private static final Bytes POSITIONS = Bytes.utf8("positions");
    private static final Bytes GENERATIONS = Bytes.utf8("generations");
    private static final Bytes MEMBER = Bytes.utf8("member ");
    private static final List<FeedFilter.Mode> MODES =
            List.of(FeedFilter.Mode.STATES, FeedFilter.Mode.EVENTS, FeedFilter.Mode.CAUSAL_EVENTS);

    /** Forgets all but the members. */
    static final Transaction DELETE = new Transaction(
            List.of(),
            List.of(
                    new Transaction.Delete(FILTER),
                    new Transaction.Delete(OWNER),
                    new Transaction.Delete(CREATED),
                    new Transaction.Delete(POSITIONS),
                    new Transaction.Delete(GENERATIONS)));

    /** Creates the group unless it exists. */
    static Transaction create(FeedFilter filter, GroupUser owner, List<PartitionId> partitions, long wallMillis) {
        SortedMap<PartitionId, FeedPosition> positions = new TreeMap<>();
        partitions.forEach(partition -> positions.put(partition, FeedPosition.BEGINNING));
        return new Transaction(
                List.of(new Transaction.HasVersion(FILTER, 0)),
                List.of(
                        new Transaction.Put(FILTER, encode(filter), 0),
                        new Transaction.Put(OWNER, Bytes.utf8(owner.name()), 0),
                        new Transaction.Put(CREATED, encode(wallMillis), 0),
                        new Transaction.Put(POSITIONS, FeedPosition.encode(positions), 0)));
    }

    private static Bytes encode(FeedFilter filter) {
        byte[] form = {(byte) MODES.indexOf(filter.mode()), (byte) (filter.isExact() ? 1 : 0)};
        return encode(Watch.hashOf(filter)).concat(Bytes.wrap(form)).concat(filter.prefix());
    }

    private static Bytes encode(long number) {
        return Bytes.wrap(Longs.toByteArray(number));
    }

    /** Makes a consumer a member for some seconds, unless the group was deleted since this state. */
    Transaction join(String member) {
        return Transaction.of(new Transaction.Put(key(member), Bytes.EMPTY, MEMBER_MILLIS), unchanged(FILTER));
    }

    static Transaction leave(String member) {
        return Transaction.of(new Transaction.Delete(key(member)));
    }

    /**
     * Stores these positions but for those that a later generation has committed; empty if that leaves none.
     *
     * @param generation without one, all are stored
     */
    Optional<Transaction> commit(
            Map<PartitionId, FeedPosition> offered, Optional<Generation> generation, long wallMillis)
            throws MalformedException {
        SortedMap<PartitionId, Generation> generations = Generation.decodeAll(value(GENERATIONS));
        Generation first = new Generation(version(FILTER), 0);
        Map<PartitionId, FeedPosition> taken = new TreeMap<>(offered);
        // A single key has one partition, which changes with the rule of its database.
        boolean isOfOneKey = watched().filter(FeedFilter::isExact).isPresent();
        generation.ifPresent(own -> {
            if (isOfOneKey && generations.values().stream().anyMatch(own::isBefore)) {
                taken.clear();
            }
            taken.keySet().removeIf(each -> own.isBefore(first) || own.isBefore(generations.getOrDefault(each, first)));
            taken.keySet().forEach(each -> generations.put(each, own));
        });
        if (taken.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<PartitionId, FeedPosition> positions = isOfOneKey ? new TreeMap<>() : positions();
        positions.putAll(taken);
        return Optional.of(new Transaction(
                List.of(unchanged(FILTER), unchanged(POSITIONS)),
                List.of(
                        new Transaction.Put(POSITIONS, FeedPosition.encode(positions), 0),
                        new Transaction.Put(GENERATIONS, Generation.encodeAll(generations), 0),
                        new Transaction.Put(CREATED, encode(createdMillis()).concat(encode(wallMillis)), 0))));
    }

    /** The partitions that a member has committed which renewed its membership after this version. */
    Set<PartitionId> committedAfter(long version) {
        try {
            return Maps.filterValues(Generation.decodeAll(value(GENERATIONS)), each -> each.version() > version)
                    .keySet();
        } catch (MalformedException e) {
            return Collections.emptySortedSet();
        }
    }

    /**
     * The wall time up to which the changes of all partitions are committed. A partition that is still at its beginning
     * counts with the creation of the group. Empty if neither is known.
     */
    public OptionalLong committedMillis() {
        long createdMillis = createdMillis();
        return positions().values().stream()
                .mapToLong(each -> each.currentMillis() == 0 ? createdMillis : each.currentMillis())
                .filter(millis -> millis > 0)
                .min();
    }

    private long createdMillis() {
        return value(CREATED).isEmpty() ? 0 : Longs.fromByteArray(value(CREATED).array());
    }

    /** The wall time of the last commit. Empty if there was none, or its node did not record the time. */
    OptionalLong lastCommitMillis() {
        return value(CREATED).length() >= 2 * Long.BYTES && version(CREATED) == version(POSITIONS)
                ? OptionalLong.of(ByteBuffer.wrap(value(CREATED).array()).getLong(Long.BYTES))
                : OptionalLong.empty();
    }

    /** What it watches. Empty if the node that created it recorded only the hash. */
    Optional<FeedFilter> watched() {
        byte[] stored = value(FILTER).array();
        int prefixAt = Long.BYTES + 2;
        return stored.length < prefixAt || Byte.toUnsignedInt(stored[Long.BYTES]) >= MODES.size()
                ? Optional.empty()
                : Optional.of(new FeedFilter(
                        MODES.get(stored[Long.BYTES]),
                        Bytes.wrap(Arrays.copyOfRange(stored, prefixAt, stored.length)),
                        stored[Long.BYTES + 1] == 1));
    }

    String owner() {
        return new String(value(OWNER).array(), StandardCharsets.UTF_8);
    }

    /** Empty if there is no such group. */
    public static Optional<GroupStatus> statusOf(Group keys) {
        return Optional.of(new ConsumerGroup(keys))
                .filter(ConsumerGroup::exists)
                .map(group ->
                        new GroupStatus(group.committedMillis(), group.members().size()));
    }

    public boolean exists() {
        return keys.entry(FILTER).isPresent();
    }

    /** Of a group that exists. */
    long filter() {
        return Longs.fromByteArray(value(FILTER).array());
    }

    boolean admits(GroupUser user) {
        return user.isWriter() || value(OWNER).isEmpty() || value(OWNER).equals(Bytes.utf8(user.name()));
    }

    /** The partitions of a member. The members take them in turn, in the order of their names. */
    List<PartitionId> shareOf(String member, List<PartitionId> all) {
        List<Bytes> members = members();
        int rank = members.indexOf(key(member));
        return IntStream.range(0, rank < 0 ? 0 : all.size())
                .filter(index -> index % members.size() == rank)
                .mapToObj(all::get)
                .toList();
    }

    public List<Bytes> members() {
        return keys.entries().keySet().stream()
                .filter(key -> key.startsWith(MEMBER))
                .toList();
    }

    /** The other members, each with the version of its last renewal. */
    SortedMap<Bytes, Long> membersBeside(String member) {
        SortedMap<Bytes, Long> others = new TreeMap<>();
        members().forEach(each -> others.put(each, version(each)));
        others.remove(key(member));
        return others;
    }

    SortedMap<PartitionId, FeedPosition> positions() {
        try {
            return FeedPosition.decode(value(POSITIONS));
        } catch (MalformedException e) {
            // Of a newer version. To begin again loses nothing.
            return new TreeMap<>();
        }
    }

    private Bytes value(Bytes key) {
        return keys.entry(key).map(Group.Entry::value).orElse(Bytes.EMPTY);
    }

    private long version(Bytes key) {
        return keys.entry(key).map(Group.Entry::version).orElse(0L);
    }

    private Transaction.Condition unchanged(Bytes key) {
        return new Transaction.HasVersion(key, version(key));
    }

    private static Bytes key(String member) {
        return MEMBER.concat(Bytes.utf8(member));
    }
}
