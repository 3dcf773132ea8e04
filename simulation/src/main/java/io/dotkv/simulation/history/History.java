package io.dotkv.simulation.history;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.storage.api.Partitioning;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** The recorded history of a run: every issued dot, and the results that clients received for their writes. */
public final class History {
    private Partitioning partitioning;
    private final int losses;
    private final Map<PartitionId, Map<Dot, IssuedDot>> issues = new TreeMap<>();
    private final Map<Key, List<IssuedDot>> byKey = new TreeMap<>();
    private final Map<Key, Set<Dot>> replaced = new TreeMap<>();
    private final Map<String, List<IssuedDot>> byRequest = new TreeMap<>();
    private final Set<Key> keys = new TreeSet<>();
    private final Map<Key, List<ClientWrite>> additions = new TreeMap<>();
    private final Map<Key, List<ClientWrite>> promised = new TreeMap<>();
    private final DiscardedEvents discardedEvents = new DiscardedEvents();
    private final Set<Key> commanded = new TreeSet<>();
    private final Map<Key, Set<Dot>> deleted = new TreeMap<>();
    /** By request id, the element that a write adds to a set or removes from it. */
    private final Map<String, Bytes> elements = new TreeMap<>();

    private final Set<NodeId> givenUp = new TreeSet<>();
    private final LongSupplier nowNanos;
    private final Attempts attempts;

    /** @param losses how many replicas may lose what they have before the others have it again */
    public History(int partitions, int losses, LongSupplier nowNanos) {
        this.partitioning = new Partitioning(partitions);
        this.losses = losses;
        this.nowNanos = nowNanos;
        this.attempts = new Attempts(nowNanos);
    }

    /** The true time. */
    public long nowNanos() {
        return nowNanos.getAsLong();
    }

    /** Takes the newest rules. Only a database that commands alone have written may change its rule. */
    public void follow(PartitionRules rules) {
        partitioning = new Partitioning(partitioning.partitions(), rules);
    }

    public PartitionId partitionOf(Key key) {
        return partitioning.partitionOf(key);
    }

    public void add(IssuedDot issue) {
        Map<Dot, IssuedDot> ofPartition = issues.computeIfAbsent(issue.partition(), first -> new TreeMap<>());
        issue.delta().events().forEach(dot -> ofPartition.putIfAbsent(dot, issue));
        List<IssuedDot> ofKey = byKey.computeIfAbsent(issue.key(), first -> new ArrayList<>());
        Set<Dot> gone = replaced.computeIfAbsent(issue.key(), first -> new TreeSet<>());
        Set<Dot> ended = deleted.computeIfAbsent(issue.key(), first -> new TreeSet<>());
        boolean isDelete = !issue.isPut();
        for (IssuedDot other : ofKey) {
            if (issue.covers(other.dot())) {
                gone.add(other.dot());
                if (isDelete) {
                    ended.add(other.dot());
                }
            }
            if (other.covers(issue.dot())) {
                gone.add(issue.dot());
            }
        }
        ofKey.add(issue);
        byRequest.computeIfAbsent(issue.requestId(), first -> new ArrayList<>()).add(issue);
    }

    public void add(ClientWrite write) {
        write.element().ifPresent(element -> elements.put(write.requestId(), element));
        if (write.additions().isEmpty()) {
            keys.add(write.key());
        } else {
            additions.computeIfAbsent(write.key(), first -> new ArrayList<>()).add(write);
        }
        if (write.dot().isPresent() && write.copies() > losses) {
            promised.computeIfAbsent(write.key(), first -> new ArrayList<>()).add(write);
        }
    }

    /** Commands write this key. Their events are not recorded. */
    public void commanded(Key key) {
        commanded.add(key);
    }

    public boolean isCommanded(Key key) {
        return commanded.contains(key);
    }

    public Attempts attempts() {
        return attempts;
    }

    public Excuses excuses() {
        return attempts.excuses();
    }

    /** The region of this node is given up. */
    public void givenUpWithRegion(NodeId node) {
        givenUp.add(node);
    }

    /** The event of a dot. */
    public Optional<IssuedDot> issue(PartitionId partition, Dot dot) {
        return Optional.ofNullable(issues.getOrDefault(partition, Map.of()).get(dot));
    }

    public Optional<IssuedDot> issue(Key key, Dot dot) {
        return issue(partitionOf(key), dot);
    }

    /** All events of a key. */
    public List<IssuedDot> of(Key key) {
        return byKey.getOrDefault(key, List.of());
    }

    /** The events of a request. */
    public List<IssuedDot> of(String requestId) {
        return byRequest.getOrDefault(requestId, List.of());
    }

    /** The events of all attempts of the same write, in the order in which they ran. */
    public List<IssuedDot> attemptsOf(IssuedDot issue) {
        return of(issue.requestId()).stream()
                .filter(other -> other.key().equals(issue.key()))
                .toList();
    }

    /** The keys that were written, but for those of counters. */
    public Collection<Key> keys() {
        return keys;
    }

    /** The keys that were written. */
    public Collection<Key> allKeys() {
        Set<Key> all = new TreeSet<>(keys);
        all.addAll(additions.keySet());
        return all;
    }

    /** The additions to counters that have ended, by key. */
    public Map<Key, List<ClientWrite>> additions() {
        return additions;
    }

    /** How many writes got events. */
    public int issued() {
        return byRequest.size();
    }

    /** How many writes got events of several tries. */
    public long doubled() {
        return byRequest.values().stream().filter(tries -> tries.size() > 1).count();
    }

    /** How many replicas may lose what they have before the others have it again. */
    public int losses() {
        return losses;
    }

    public DiscardedEvents discardedEvents() {
        return discardedEvents;
    }

    /**
     * The writes of a key that were acknowledged by more replicas than may lose them, and were not given up with their
     * region.
     */
    public List<ClientWrite> promised(Key key) {
        List<ClientWrite> all = promised.getOrDefault(key, List.of());
        return givenUp.isEmpty()
                ? all
                : all.stream().filter(write -> !isGivenUp(write)).toList();
    }

    /** The writes of a key that had not left their region when that was given up. */
    public List<ClientWrite> givenUp(Key key) {
        return promised.getOrDefault(key, List.of()).stream()
                .filter(this::isGivenUp)
                .toList();
    }

    /** Whether a replica has applied an event. Its clock also has those that were discarded. */
    public boolean isTaken(FinalState.ReplicaState replica, Dot dot) {
        return replica.clock().contains(dot) && !discardedEvents.contains(replica.partition(), dot);
    }

    /** Whether an acknowledged write has to survive. */
    public boolean isPromised(ClientWrite write) {
        return write.dot().isPresent() && write.copies() > losses && !isGivenUp(write);
    }

    /** Whether all replicas that had confirmed a write were given up with their region. Others may have its value. */
    public boolean isConfirmedOnlyByGivenUp(ClientWrite write) {
        return !givenUp.isEmpty() && givenUp.containsAll(write.acknowledgedBy());
    }

    private boolean isGivenUp(ClientWrite write) {
        return isConfirmedOnlyByGivenUp(write)
                && !attempts.names()
                        .isKept(
                                write.requestId(),
                                write.key(),
                                write.dot().orElseThrow().actor());
    }

    /**
     * Whether one event replaces or deletes another. A change of one element also covers others that are gone already.
     */
    boolean replaces(IssuedDot later, IssuedDot earlier) {
        if (!later.covers(earlier.dot())) {
            return false;
        }
        Bytes changed = elements.get(later.requestId());
        return changed == null || changed.equals(elements.getOrDefault(earlier.requestId(), changed));
    }

    /** Whether a client's delete or removal has covered what that dot wrote. */
    boolean isDeleted(Key key, Dot dot) {
        return deleted.getOrDefault(key, Set.of()).contains(dot);
    }

    /**
     * Whether some other event of the key replaced or deleted what that dot wrote, or what another attempt of the same
     * request wrote. The replicas may then remove it; {@link Successors} tells whether that loses anything.
     */
    public boolean isReplaced(Key key, Dot dot) {
        return replaced.getOrDefault(key, Set.of()).contains(dot)
                || issue(key, dot).map(this::isSuperseded).orElse(false);
    }

    private boolean isSuperseded(IssuedDot issue) {
        return attemptsOf(issue).stream()
                .filter(other -> !other.dot().equals(issue.dot()))
                .anyMatch(other -> of(issue.key()).stream()
                        .anyMatch(later -> !later.dot().equals(issue.dot()) && later.covers(other.dot())));
    }

    /** How an answer is older than one that showed, or made, these events; empty when it is not. */
    public Optional<String> goesBack(Key key, Collection<Dot> seen, Collection<Leaf> values) {
        for (Dot dot : seen) {
            Optional<IssuedDot> issue = issue(key, dot);
            if (issue.isPresent() && issue.get().isPut() && !showsValueOf(key, values, dot) && !isReplaced(key, dot)) {
                return Optional.of("without " + dot + ", which nothing has replaced");
            }
            for (Leaf leaf : values) {
                if (issue.isPresent() && issue.get().covers(leaf.dot())) {
                    return Optional.of("with " + leaf.dot() + ", which " + dot + " covers");
                }
            }
        }
        return Optional.empty();
    }

    /** Whether an answer shows what that dot wrote: as itself, or as an equal value that was written concurrently. */
    public boolean showsValueOf(Key key, Collection<Leaf> values, Dot dot) {
        return shows(values, dot)
                || issue(key, dot).stream()
                        .flatMap(issue -> issue.written().stream())
                        .anyMatch(written -> values.stream()
                                .anyMatch(leaf -> leaf.path().equals(written.path())
                                        && leaf.payload().equals(written.payload())));
    }

    public static boolean shows(Collection<Leaf> values, Dot dot) {
        return values.stream().anyMatch(leaf -> leaf.dot().equals(dot));
    }
}
