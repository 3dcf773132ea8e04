package io.dotkv.transfer;

import com.google.common.collect.Sets;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.types.Change;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the updates that change the data types of a key from one state to another. A counter gets the difference.
 * What is equal is not touched, so that nothing is done where an entry is loaded twice.
 *
 * <p>Of the key itself, only the types that are wanted are changed; a map that is wanted becomes equal as a whole.
 */
final class ContentChanges {
    static final int MAX_NAME_BYTES = 4096;

    private static final int MAX_STEPS = 256;
    private static final long MAX_BYTES = 1 << 20;

    /** One update, within the limits of an update. */
    record Update(List<Consumer<Change<Bytes>>> changes, Optional<Instant> expiresAt) {}

    /** A part of a content that can expire. */
    private record Part(DataType type, Optional<Bytes> element) {}

    private final List<Update> updates = new ArrayList<>();
    private final List<Consumer<Change<Bytes>>> changes = new ArrayList<>();
    private int steps;
    private long bytes;

    /** Of the place that is being changed. */
    private final Map<Part, Instant> expiries = new HashMap<>();

    /** Of the update that is being made. */
    private @Nullable Instant expiresAt;

    private ContentChanges() {}

    /** The updates, in order; none when all is as it is to be. */
    static List<Update> of(Content<Bytes> present, Content<Bytes> wanted) {
        ContentChanges changes = new ContentChanges();

        changes.add(
                List.of(),
                Contents.forUpdates(present, Contents::isUpdatable),
                Contents.forUpdates(wanted, Contents::isUpdatable));
        changes.cut();
        return changes.updates;
    }

    /** The updates that add some elements and replace some fields, whatever is there. */
    static List<Update> adding(Content<Bytes> elements) {
        ContentChanges changes = new ContentChanges();
        elements.map()
                .keySet()
                .forEach(field -> changes.change(
                        List.of(), field.length(), place -> place.map().remove(field)));
        changes.cut();
        changes.add(List.of(), Content.empty(), elements);
        changes.cut();
        return changes.updates;
    }

    private void add(List<String> path, Content<Bytes> present, Content<Bytes> wanted) {
        boolean inMap = !path.isEmpty();
        expiries.clear();
        wanted.expiries().stream()
                .filter(expiry -> expiry.position() == 0)
                .forEach(expiry -> expiries.put(new Part(expiry.type(), expiry.element()), expiry.expiresAt()));
        counter(path, present, wanted);
        if (wanted.has(DataType.SET) || inMap) {
            set(path, DataType.SET, present.set(), wanted.set());
        }
        if (wanted.has(DataType.REMOVE_WINS_SET) || inMap) {
            set(path, DataType.REMOVE_WINS_SET, present.removeWinsSet(), wanted.removeWinsSet());
        }
        flags(path, present, wanted);
        registers(path, present, wanted);
        if (wanted.has(DataType.MAP) || inMap) {
            map(path, present, wanted);
        }
    }

    /**
     * Whether increments of Redis could make the difference of the counters wrong. A read hides them in the value, and
     * a write of the value removes them. A counter that is shown beside a value has none.
     */
    private static boolean mayHaveIncrements(List<String> path, Content<Bytes> present, Content<Bytes> wanted) {
        Predicate<Content<Bytes>> hasValue =
                content -> content.has(DataType.REGISTER) || (!path.isEmpty() && content.has(DataType.LAST_WRITE));
        return present.has(DataType.COUNTER)
                ? !hasValue.test(present) && hasValue.test(wanted)
                : hasValue.test(present);
    }

    private void counter(List<String> path, Content<Bytes> present, Content<Bytes> wanted) {
        if (wanted.has(DataType.COUNTER)) {
            expiring(DataType.COUNTER, Optional.empty());
            boolean startsAnew = mayHaveIncrements(path, present, wanted);
            if (startsAnew) {
                change(path, 0, place -> place.counter().reset());
            }
            long before = startsAnew ? 0 : present.counter();
            long after = wanted.counter();
            // Of numbers with unequal signs the difference may have more than 64 bits.
            boolean overflows = ((after ^ before) & (after ^ (after - before))) < 0;
            if (overflows) {
                change(path, 0, place -> place.counter().add(-before));
                cut();
            }
            long difference = overflows ? after : after - before;
            if (difference != 0 || startsAnew || !present.has(DataType.COUNTER)) {
                change(path, 0, place -> place.counter().add(difference));
            }
        } else if (!path.isEmpty() && present.has(DataType.COUNTER)) {
            change(path, 0, place -> place.counter().reset());
        }
    }

    private void set(List<String> path, DataType type, Set<Bytes> present, Set<Bytes> wanted) {
        Function<Change<Bytes>, Change.OfSet<Bytes>> set = type == DataType.SET ? Change::set : Change::removeWinsSet;
        for (Bytes element : Sets.difference(present, wanted)) {
            expiring(type, Optional.of(element));
            change(path, element.size(), place -> set.apply(place).remove(element));
        }
        for (Bytes element : Sets.difference(wanted, present)) {
            expiring(type, Optional.of(element));
            change(path, element.size(), place -> set.apply(place).add(element));
        }
    }

    private void flags(List<String> path, Content<Bytes> present, Content<Bytes> wanted) {
        if (wanted.flag() && !present.flag()) {
            expiring(DataType.FLAG, Optional.empty());
            change(path, 0, place -> place.flag().enable());
        } else if (!path.isEmpty() && present.flag() && !wanted.flag()) {
            change(path, 0, place -> place.flag().reset());
        }
        if (!wanted.disableWinsFlag() && present.disableWinsFlag()) {
            expiring(DataType.DISABLE_WINS_FLAG, Optional.empty());
            change(path, 0, place -> place.disableWinsFlag().disable());
        } else if (!path.isEmpty() && !present.disableWinsFlag() && wanted.disableWinsFlag()) {
            change(path, 0, place -> place.disableWinsFlag().reset());
        }
    }

    /** The register of the key itself is its plain values, which are put. */
    private void registers(List<String> path, Content<Bytes> present, Content<Bytes> wanted) {
        // The reset of a counter takes its increments out of the value that was read.
        boolean isReset = wanted.has(DataType.COUNTER) && mayHaveIncrements(path, present, wanted);
        if (wanted.lastWrite().isPresent() && (isReset || !wanted.lastWrite().equals(present.lastWrite()))) {
            expiring(DataType.LAST_WRITE, Optional.empty());
            Bytes value = wanted.lastWrite().get();
            change(path, value.size(), place -> place.lastWrite().put(value));
        } else if (!path.isEmpty()
                && present.lastWrite().isPresent()
                && wanted.lastWrite().isEmpty()) {
            change(path, 0, place -> place.lastWrite().clear());
        }
        List<Bytes> siblings = wanted.register();
        if (path.isEmpty() || siblings.equals(present.register())) {
            return;
        }
        expiring(DataType.REGISTER, Optional.empty());
        long size = siblings.stream().mapToLong(Bytes::size).sum();
        switch (siblings.size()) {
            case 0 -> change(path, 0, place -> place.register().clear());
            case 1 -> change(path, size, place -> place.register().put(siblings.getFirst()));
            default ->
                change(path, siblings.size(), size, place -> place.register().putSiblings(siblings));
        }
    }

    private void map(List<String> path, Content<Bytes> present, Content<Bytes> wanted) {
        for (String field : Sets.difference(present.map().keySet(), wanted.map().keySet())) {
            change(path, field.length(), place -> place.map().remove(field));
        }
        wanted.map().forEach((name, field) -> {
            List<String> inside = new ArrayList<>(path);
            inside.add(name);
            add(inside, present.field(name), field);
        });
    }

    private void change(List<String> path, long sizeBytes, Consumer<Change<Bytes>> change) {
        change(path, 1, sizeBytes, change);
    }

    /** Changes the place at the end of the path, in an update that has room for so many steps of so many bytes. */
    private void change(List<String> path, int newSteps, long sizeBytes, Consumer<Change<Bytes>> change) {
        long size = sizeBytes + path.stream().mapToLong(String::length).sum();
        if (steps + newSteps > MAX_STEPS || bytes + size > MAX_BYTES) {
            cut();
        }
        steps += newSteps;
        bytes += size;
        changes.add(root -> {
            Change<Bytes> place = root;
            for (String field : path) {
                place = place.field(field);
            }
            change.accept(place);
        });
    }

    /** The next changes are of this part. An update has one expiry, so another expiry ends it. */
    private void expiring(DataType type, Optional<Bytes> element) {
        Instant next = expiries.get(new Part(type, element));
        if (!Objects.equals(next, expiresAt)) {
            cut();
            expiresAt = next;
        }
    }

    /** Ends the update. */
    private void cut() {
        if (!changes.isEmpty()) {
            updates.add(new Update(List.copyOf(changes), Optional.ofNullable(expiresAt)));
        }
        changes.clear();
        steps = 0;
        bytes = 0;
    }
}
