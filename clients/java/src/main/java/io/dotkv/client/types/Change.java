package io.dotkv.client.types;

import com.google.protobuf.ByteString;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Messages;
import io.dotkv.proto.replication.v1.CounterChange;
import io.dotkv.proto.replication.v1.FieldChange;
import io.dotkv.proto.replication.v1.FlagChange;
import io.dotkv.proto.replication.v1.MapChange;
import io.dotkv.proto.replication.v1.RegisterChange;
import io.dotkv.proto.replication.v1.SetChange;
import java.util.List;
import java.util.function.Supplier;

/**
 * Collects the changes of one update, at a key or in a field of its map. A replica applies all of them or none, with
 * the result that they have in the order in which they were made. An update has up to 256 of them.
 *
 * <pre>{@code
 * db.types().update("user:7", user -> {
 *     user.field("visits").counter().add(1);
 *     user.field("tags").set().add("new");
 * });
 * }</pre>
 *
 * <p>A removal, reset or clear removes what the coordinating replica has seen there. Use a change only within the
 * function that gets it.
 *
 * @param <V> the type of values and elements
 */
public final class Change<V> {
    /* A node applies clears first, then removals, then additions. So a removal takes the earlier additions that it
     * covers out of the message. The place is looked up for each change, so that a field exists only if something
     * changes in it. */
    private final Supplier<FieldChange.Builder> place;
    private final Codec<V> codec;

    Change(Supplier<FieldChange.Builder> place, Codec<V> codec) {
        this.place = place;
        this.codec = codec;
    }

    /** The counter, in which concurrent additions all count. */
    public OfCounter counter() {
        return new OfCounter(() -> place.get().getCounterBuilder());
    }

    /** The set in which an addition wins over a concurrent removal. */
    public OfSet<V> set() {
        return new OfSet<>(() -> place.get().getSetBuilder(), codec);
    }

    /** The set in which a removal wins over a concurrent addition. */
    public OfSet<V> removeWinsSet() {
        return new OfSet<>(() -> place.get().getRemoveWinsSetBuilder(), codec);
    }

    /** The flag that is initially off, and of which enabling wins. */
    public OfFlag flag() {
        return new OfFlag(() -> place.get().getFlagBuilder());
    }

    /** The flag that is initially on, and of which disabling wins. */
    public OfFlag disableWinsFlag() {
        return new OfFlag(() -> place.get().getDisableWinsFlagBuilder());
    }

    /** The register in which the later of two concurrent values wins. */
    public OfRegister<V> lastWrite() {
        return new OfRegister<>(() -> place.get().getLastWriteBuilder(), codec);
    }

    /** The register of a field that keeps concurrent values. That of a key is written by {@code keys().put}. */
    public OfRegister<V> register() {
        return new OfRegister<>(() -> place.get().getRegisterBuilder(), codec);
    }

    /** The map, to remove fields. A concurrent change in a field survives its removal. */
    public OfMap map() {
        return new OfMap(() -> place.get().getMapBuilder());
    }

    /** A field of the map, which its first change creates. Maps can be 16 deep. */
    public Change<V> field(String name) {
        String checked = text(name);
        return new Change<>(() -> place.get().getMapBuilder().putFieldsBuilderIfAbsent(checked), codec);
    }

    /** A message would replace half of a surrogate pair, and so name another field. */
    private static String text(String name) {
        return Bytes.of(name).toString();
    }

    /** The changes of a counter. */
    public static final class OfCounter {
        private final Supplier<CounterChange.Builder> change;

        private OfCounter(Supplier<CounterChange.Builder> change) {
            this.change = change;
        }

        /** Adds an amount, which is negative to subtract. */
        public void add(long amount) {
            change.get().setAdd(Math.addExact(change.get().getAdd(), amount));
        }

        /** Removes the count. If another node adds concurrently, all that this node ever added stays. */
        public void reset() {
            change.get().clearAdd().setReset(true);
        }
    }

    /**
     * The changes of a set. An element has 1 to 4,096 bytes.
     *
     * @param <V> the type of elements
     */
    public static final class OfSet<V> {
        private final Supplier<SetChange.Builder> change;
        private final Codec<V> codec;

        private OfSet(Supplier<SetChange.Builder> change, Codec<V> codec) {
            this.change = change;
            this.codec = codec;
        }

        /** Adds an element. */
        public void add(V element) {
            ByteString bytes = Messages.encode(codec, element);
            if (bytes.isValidUtf8()) {
                change.get().addAddBytes(bytes);
            } else {
                change.get().addRawAdd(bytes);
            }
        }

        /** Removes an element. */
        public void remove(V element) {
            ByteString bytes = Messages.encode(codec, element);
            SetChange.Builder set = change.get();
            if (bytes.isValidUtf8()) {
                List<String> added = without(set.getAddList(), bytes.toStringUtf8());
                set.clearAdd().addAllAdd(added).addRemoveBytes(bytes);
            } else {
                List<ByteString> added = without(set.getRawAddList(), bytes);
                set.clearRawAdd().addAllRawAdd(added).addRawRemove(bytes);
            }
        }

        private static <T> List<T> without(List<T> all, T one) {
            return all.stream().filter(other -> !other.equals(one)).toList();
        }

        /** Removes all elements. */
        public void clear() {
            change.get().clear().setClear(true);
        }
    }

    /** The changes of a flag. */
    public static final class OfFlag {
        private final Supplier<FlagChange.Builder> change;

        private OfFlag(Supplier<FlagChange.Builder> change) {
            this.change = change;
        }

        /** Switches it on. */
        public void enable() {
            change.get().clear().setEnable(true);
        }

        /** Switches it off. */
        public void disable() {
            change.get().clear().setDisable(true);
        }

        /** Restores its initial state. */
        public void reset() {
            change.get().clear().setReset(true);
        }
    }

    /**
     * The changes of a register.
     *
     * @param <V> the type of values
     */
    public static final class OfRegister<V> {
        private final Supplier<RegisterChange.Builder> change;
        private final Codec<V> codec;

        private OfRegister(Supplier<RegisterChange.Builder> change, Codec<V> codec) {
            this.change = change;
            this.codec = codec;
        }

        /** Replaces the value. */
        public void put(V value) {
            ByteString bytes = Messages.encode(codec, value);
            if (bytes.isValidUtf8()) {
                change.get().clear().setValueBytes(bytes);
            } else {
                change.get().clear().setRawValue(bytes);
            }
        }

        /**
         * Replaces the value with several, newest first, as if they had been written concurrently. It serves to copy a
         * {@link Change#register}, and is refused for {@link Change#lastWrite}.
         */
        public void putSiblings(List<V> values) {
            RegisterChange.Builder register = change.get().clear();
            values.forEach(value -> register.addSiblingsBuilder().setRawValue(Messages.encode(codec, value)));
        }

        /** Removes the value. */
        public void clear() {
            change.get().clear().setClear(true);
        }
    }

    /** The removals in a map. {@link Change#field} changes what is in a field. */
    public static final class OfMap {
        private final Supplier<MapChange.Builder> change;

        private OfMap(Supplier<MapChange.Builder> change) {
            this.change = change;
        }

        /** Removes a field with its contents. */
        public void remove(String field) {
            change.get().removeFields(field).addRemove(text(field));
        }

        /** Removes all fields. */
        public void clear() {
            change.get().clear().setClear(true);
        }
    }
}
