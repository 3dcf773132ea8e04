package io.dotkv.commands;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Patches;
import io.dotkv.kernel.types.PagedString;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What a running command works with: the state of its key, and the edit that collects its changes.
 *
 * @param nowMillis the wall time
 * @param id a random id that is the same for each attempt of the command. The ids of new list elements and all random
 *     choices are derived from this id
 * @param maxValueBytes the size limit of a string in one row, and of all values in a strict key
 * @param writer the {@linkplain #writerOf number} of the actor that writes the edit; 0 if the key has no concurrent
 *     writers, as is the case for a strict key
 */
public record Slot(KeyState state, Edit edit, long nowMillis, CommandId id, int maxValueBytes, long writer) {

    /** The beginning of the error for a value that exceeds a limit. */
    public static final String TOO_LARGE = "ERR string exceeds maximum allowed size (";

    private static final int DEFAULT_VALUE_BYTES = 1 << 20;

    private static final int NODE_BITS = 16;
    private static final int BOOT_BITS = 24;

    /** A slot for a key that is only read, or that has no concurrent writers. */
    public Slot(KeyState state, Edit edit, long nowMillis, CommandId id, int maxValueBytes) {
        this(state, edit, nowMillis, id, maxValueBytes, 0);
    }

    /** A number that no other actor has: its node and its boot in 40 bits, or a negative number if they need more. */
    public static long writerOf(Actor actor) {
        return actor.node() >> NODE_BITS == 0 && actor.boot() >> BOOT_BITS == 0
                ? ((long) actor.node() << BOOT_BITS) | actor.boot()
                : -(((long) actor.node() << Integer.SIZE) | actor.boot());
    }

    /** The node number within a number from {@link #writerOf}. */
    public static long nodeOf(long writer) {
        return writer >> BOOT_BITS;
    }

    public boolean exists() {
        return state.kind() != null;
    }

    /**
     * Whether the key holds a value of this kind, such as a hash or a list.
     *
     * @throws CommandException if the key holds only other kinds
     */
    public boolean holds(Kind kind) {
        if (state.has(kind)) {
            return true;
        }
        CommandException.unless(!exists(), CommandException.WRONG_TYPE);
        return false;
    }

    /** The string, or null for an absent key. */
    @Nullable
    public Bytes string() {
        return holds(Kind.STRING) ? state.string() : null;
    }

    public void putString(Bytes value) {
        checkLength(value.length());
        edit.putString(value);
    }

    /**
     * Writes the whole string of a key that the edit has cleared. A string longer than {@code maxValueBytes} is stored
     * in pieces, called <i>pages</i>.
     */
    public void setString(Bytes value) {
        checkCarried(value.length());
        if (value.length() > maxValueBytes) {
            edit.patchString(Patches.of(Patches.Type.VALUE, 0, value));
        } else {
            edit.putString(value);
        }
    }

    /** Refuses an argument that is too long, such as the value of {@code SET} or the bytes of {@code APPEND}. */
    public void checkCarried(int bytes) {
        if (bytes > maxValueBytes) {
            checkLength(bytes, maxCarriedBytes());
        }
    }

    /** The most that a command writes as one string, value of a field, element of a list or entry of a stream. */
    public int maxCarriedBytes() {
        return state.takesLongStrings() ? maxSetBytes(maxValueBytes) : maxValueBytes;
    }

    /**
     * The longest string or element that a command writes to an ordinary key. If the operator has set the limit of a
     * value below its default, that limit applies to commands too.
     */
    public static int maxSetBytes(int maxValueBytes) {
        return maxValueBytes < DEFAULT_VALUE_BYTES ? maxValueBytes : PagedString.MAX_WHOLE_BYTES;
    }

    /** The advice at the end of the error message for a value that exceeds a limit. */
    public static String remedyBeyond(int maxBytes) {
        return maxBytes < PagedString.MAX_WHOLE_BYTES
                ? "; --max-value-bytes allows up to 16 MiB"
                : "; compress the value, or spread it over several keys";
    }

    /** The length of the string; 0 for an absent key. */
    public int stringLength() {
        return holds(Kind.STRING) ? state.stringLength() : 0;
    }

    /** Reads a part of the string. Bytes beyond its end are zeros. The caller may change the returned array. */
    public byte[] stringPart(long offset, long count) {
        int length = stringLength();
        byte[] part = offset >= length || count == 0
                ? new byte[0]
                : state.stringPart((int) offset, (int) Math.min(length, offset + count))
                        .array();
        return part.length == count ? part : Arrays.copyOf(part, (int) count);
    }

    public void patchString(Patches.Type type, long offset, Bytes part) {
        checkStringLength(offset);
        checkStringLength(offset + part.length());
        checkLength(part.length(), Math.max(maxValueBytes, PagedString.MAX_WHOLE_BYTES));
        edit.patchString(Patches.of(type, (int) offset, part));
    }

    /** Refuses a length that the string must not reach through a partial write, such as {@code APPEND}. */
    public void checkStringLength(long bytes) {
        if (bytes > maxValueBytes && !state.takesLongStrings()) {
            checkLength(bytes);
        } else {
            checkLength(bytes, PagedString.MAX_BYTES);
        }
    }

    public void checkLength(long valueBytes) {
        checkLength(valueBytes, maxValueBytes);
    }

    private static void checkLength(long valueBytes, int maxValueBytes) {
        if (valueBytes > maxValueBytes) {
            throw new CommandException(TOO_LARGE + maxValueBytes + " bytes)" + remedyBeyond(maxValueBytes));
        }
    }

    /** @throws CommandException if no command may write the element */
    public static void checkSizes(Kind kind, Element element, int maxValueBytes) {
        if (element.name().length() > kind.maxNameBytes()) {
            throw new CommandException("ERR member or field exceeds maximum allowed size (" + kind.maxNameBytes()
                    + " bytes); keep large data under a key of its own");
        }
        checkLength(element.value().length(), maxValueBytes);
    }

    /** Lets the key expire. A time that is not in the future deletes the key at once. */
    public void expireAt(long millis) {
        if (millis <= nowMillis) {
            edit.clear();
        } else {
            edit.expireAt(millis);
        }
    }

    /** Takes the expiry away, and says whether there was one. */
    public boolean persist() {
        boolean expires = state.expiresMillis() != 0;
        if (expires) {
            edit.expireAt(0);
        }
        return expires;
    }
}
