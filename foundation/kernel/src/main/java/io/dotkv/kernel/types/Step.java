package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.collections.Kind;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One change of one place.
 *
 * @param place where
 * @param change fits the type of the place
 */
public record Step(Place place, TypeChange change) {
    public Step {
        place.fields().forEach(Place::checkName);
        if (!fits(place.type(), change)) {
            throw new IllegalArgumentException(
                    "the change " + change.getClass().getSimpleName().toLowerCase(Locale.ROOT)
                            + " does not fit the type " + place.type().name().toLowerCase(Locale.ROOT));
        }
    }

    private static boolean fits(DataType type, TypeChange change) {
        return switch (change) {
            case TypeChange.Put put -> type == DataType.REGISTER || type == DataType.LAST_WRITE;
            case TypeChange.PutBeside put -> type == DataType.REGISTER;
            case TypeChange.Increase increase -> type == DataType.COUNTER;
            case TypeChange.Add add -> type == DataType.ADD_WINS_SET || type == DataType.REMOVE_WINS_SET;
            case TypeChange.Remove remove -> type.hasElements();
            case TypeChange.Switch flag -> type == DataType.ENABLE_WINS_FLAG || type == DataType.DISABLE_WINS_FLAG;
            case TypeChange.Clear clear -> !type.isOrdered();
            case TypeChange.Renew renew -> type == DataType.REGISTER;
            case TypeChange.Restore restore -> type == DataType.REGISTER;
        };
    }

    /** The collection of the key that it changes, if that is its set or its map. */
    public @Nullable Kind kind() {
        if (!place.fields().isEmpty() || place.type() == DataType.MAP) {
            return Kind.HASH;
        }
        return place.type() == DataType.ADD_WINS_SET ? Kind.SET : null;
    }

    /** The element of that collection that it changes; null if it changes all or none. */
    public @Nullable Bytes element() {
        if (!place.fields().isEmpty()) {
            return place.fields().getFirst();
        }
        if (kind() != null && change instanceof TypeChange.Add(Bytes added)) {
            return added;
        }
        return kind() != null && change instanceof TypeChange.Remove(Bytes removed) ? removed : null;
    }

    /** About how many bytes it has. */
    long sizeBytes() {
        long size = 64;
        for (Bytes field : place.fields()) {
            size += field.length();
        }
        return size
                + switch (change) {
                    case TypeChange.Put put -> put.value().length();
                    case TypeChange.PutBeside put -> put.value().length();
                    case TypeChange.Add add -> add.element().length();
                    case TypeChange.Remove remove -> remove.element().length();
                    case TypeChange.Increase increase -> 0;
                    case TypeChange.Switch flag -> 0;
                    case TypeChange.Clear clear -> 0;
                    case TypeChange.Renew renew -> 0;
                    case TypeChange.Restore restore ->
                        Leaf.sizeBytes(restore.leaves())
                                + 64L * restore.leaves().size();
                };
    }

    /** A hash of its place and its change that is the same in every process. */
    int digest() {
        CRC32C hash = new CRC32C();
        place.fields().forEach(field -> add(hash, 'f', field));
        hash.update(place.type().code());
        switch (change) {
            case TypeChange.Put put -> add(hash, 'p', put.value());
            case TypeChange.PutBeside put -> add(hash, 'b', put.value());
            case TypeChange.Add add -> add(hash, 'a', add.element());
            case TypeChange.Remove remove -> add(hash, 'r', remove.element());
            case TypeChange.Increase increase -> add(hash, 'i', Bytes.utf8(Long.toString(increase.amount())));
            case TypeChange.Switch flag -> hash.update(flag.on() ? '1' : '0');
            case TypeChange.Clear _ -> hash.update('c');
            case TypeChange.Renew _, TypeChange.Restore _ -> {}
        }
        // Sums of plain checksums would often be equal for other amounts.
        long mixed = hash.getValue() * 0x9e3779b97f4a7c15L;
        return Long.hashCode(mixed);
    }

    private static void add(CRC32C hash, char kind, Bytes bytes) {
        hash.update(kind);
        hash.update(bytes.array());
    }

    /** Adds the change to the draft. */
    void apply(Draft draft) throws ImpossibleChangeException {
        switch (change) {
            case TypeChange.Put put -> RegisterTypes.put(draft, place, put.value());
            case TypeChange.PutBeside put -> RegisterTypes.putBeside(draft, place, put.value());
            case TypeChange.Increase increase -> Counter.increase(draft, place.path(), increase.amount());
            case TypeChange.Add add -> {
                if (place.type() == DataType.ADD_WINS_SET) {
                    AddWinsSet.add(draft, place, add.element());
                } else {
                    RemoveWinsSet.add(draft, place, add.element());
                }
            }
            case TypeChange.Remove remove -> remove(draft, remove);
            case TypeChange.Switch flag -> {
                if (place.type() == DataType.ENABLE_WINS_FLAG) {
                    EnableWinsFlag.set(draft, place, flag.on());
                } else {
                    DisableWinsFlag.set(draft, place, flag.on());
                }
            }
            case TypeChange.Renew renew -> {
                if (renew.inPlace()) {
                    Renewals.inPlace(draft);
                } else {
                    Renewals.byCopy(draft);
                }
            }
            case TypeChange.Restore restore -> draft.restore(restore);
            case TypeChange.Clear clear -> draft.remove(ExactContext.seen(RegisterTypes.shownAt(draft, place)));
        }
    }

    private void remove(Draft draft, TypeChange.Remove remove) {
        if (place.type() == DataType.ADD_WINS_SET) {
            AddWinsSet.remove(draft, place, remove.element());
        } else if (place.type() == DataType.REMOVE_WINS_SET) {
            RemoveWinsSet.remove(draft, place, remove.element());
        } else {
            CausalMap.remove(draft, place, remove.element());
        }
    }
}
