package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.RowListener.Notice;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the keys of clients that the next batch of a replica changes. */
public final class ChangeNotices {

    private ChangeNotices() {}

    /** Reads the stored row of a key. */
    @FunctionalInterface
    public interface RowSource {

        Row row(Key key) throws DamagedRowException;
    }

    /** @param stored reads the rows as they are before the batch */
    public static List<Notice> of(Staging staging, RowSource stored) {
        List<Notice> notices = new ArrayList<>();
        Map<Key, List<Long>> writes = new LinkedHashMap<>();
        staging.changes().forEach((row, change) -> {
            Row before = change.before();
            if (before != null && before.leaves().equals(change.after().leaves())) {
                return;
            }
            if (row.bytes().startsWith(KeySpace.KEYS.prefix())) {
                try {
                    notices.addAll(ofGroup(before != null ? before : stored.row(row), change.after()));
                } catch (DamagedRowException | MalformedException e) {
                    notices.add(Notice.ANY_KEY);
                }
            } else if (!ownerOf(row).isInternal()) {
                writes.putIfAbsent(ownerOf(row), new ArrayList<>());
            }
        });
        staging.forEachEvent((row, event) -> {
            List<Long> ofKey = writes.get(ownerOf(row));
            if (ofKey != null) {
                ofKey.add(Notice.numberOf(event));
            }
        });
        writes.forEach((key, events) ->
                notices.add(new Notice(key.bytes(), false, events.size() > Notice.MAX_WRITES ? List.of() : events)));
        return notices;
    }

    private static Key ownerOf(Key row) {
        ElementRows collection = ElementRows.of(row);
        return collection == null ? row : collection.owner();
    }

    /** A replica does not know which of its proposals is chosen, so a key has changed unless all agree on it. */
    private static List<Notice> ofGroup(Row before, Row after) throws MalformedException {
        List<Group> states = new ArrayList<>();
        for (Row row : List.of(before, after)) {
            for (Leaf leaf : row.leaves()) {
                states.add(Proposal.decode(leaf.payload()).group());
            }
            if (row.leaves().isEmpty()) {
                states.add(Group.empty(0));
            }
        }
        long version = states.getLast().version();
        boolean isOneWrite = states.size() == 2
                && (before.leaves().isEmpty()
                        ? states.getLast().receipts().size() == 1
                        : states.getFirst().version() + 1 == version);
        return states.stream()
                .flatMap(state -> state.entries().keySet().stream())
                .distinct()
                .filter(key -> states.stream()
                        .anyMatch(state -> !contentOf(state, key).equals(contentOf(states.getLast(), key))))
                .map(key -> new Notice(key, true, isOneWrite ? List.of(version) : List.of()))
                .toList();
    }

    /** The time to live shrinks with each proposal, which is no change. */
    private static Optional<Group.Entry> contentOf(Group state, Bytes key) {
        return state.entry(key).map(entry -> new Group.Entry(entry.value(), entry.version(), 0));
    }
}
