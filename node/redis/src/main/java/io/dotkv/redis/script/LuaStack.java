package io.dotkv.redis.script;

import com.google.common.base.CharMatcher;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The stack of a coroutine. Indexes count from 1 at the bottom, and from -1 at the top. No method runs a metamethod or
 * converts a value. Whoever pushes {@linkplain #reserve reserves} first, and takes tables only where the type says so.
 */
record LuaStack(long address) {

    static final int TOP = -1;

    private static final int RESERVED_SLOTS = 8;
    private static final int MAX_LINE_BYTES = 4096;
    private static final int SHORT_STRING_BYTES = 1024;

    /** Short strings pass through this buffer on their way to Lua, which copies them. */
    private static final ThreadLocal<MemorySegment> BUFFER =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(SHORT_STRING_BYTES));

    private static final CharMatcher CONTROLS = CharMatcher.javaIsoControl();

    /** In the order of Lua's numbers for them. */
    enum LuaType {
        NONE,
        NIL,
        BOOLEAN,
        LIGHT_USERDATA,
        NUMBER,
        STRING,
        TABLE,
        OTHER
    }

    private static final List<LuaType> TYPES = List.of(LuaType.values());

    LuaType type(int index) {
        return TYPES.get((int) Math.min(LuaFunction.TYPE.call(address, index) + 1, TYPES.size() - 1));
    }

    /** Makes room for a few values. */
    void reserve() {
        if (LuaFunction.CHECK_STACK.call(address, RESERVED_SLOTS) == 0) {
            throw new CommandException("ERR reached lua stack limit");
        }
    }

    void pop(int count) {
        LuaFunction.SET_TOP.call(address, -count - 1);
    }

    void clear() {
        LuaFunction.SET_TOP.call(address, 0);
    }

    void pushNil() {
        LuaFunction.PUSH_NIL.call(address);
    }

    void pushFalse() {
        LuaFunction.PUSH_BOOLEAN.call(address, 0);
    }

    void pushTrue() {
        LuaFunction.PUSH_BOOLEAN.call(address, 1);
    }

    void pushNumber(double number) {
        LuaFunction.PUSH_NUMBER.call(address, Double.doubleToLongBits(number));
    }

    void pushString(Bytes bytes) {
        if (bytes.length() <= SHORT_STRING_BYTES) {
            MemorySegment buffer = BUFFER.get();
            MemorySegment.copy(bytes.array(), 0, buffer, ValueLayout.JAVA_BYTE, 0, bytes.length());
            LuaFunction.PUSH_STRING.call(address, buffer.address(), bytes.length());
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment copy = arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes.array());
            LuaFunction.PUSH_STRING.call(address, copy.address(), bytes.length());
        }
    }

    void pushTable(int items) {
        LuaFunction.CREATE_TABLE.call(address, items, 0);
    }

    /** Pops a value into the table below it. */
    void setItem(int position) {
        LuaFunction.SET_ITEM.call(address, -2, position);
    }

    /** Pops a value and its key, which is neither nil nor NaN, into the table below them. */
    void setField() {
        LuaFunction.SET.call(address, -3);
    }

    /** Pushes an item of the table at the top. */
    LuaType pushItem(int position) {
        LuaFunction.GET_ITEM.call(address, TOP, position);
        return type(TOP);
    }

    /** Pushes a field of the table at the top. */
    LuaType pushField(String name) {
        pushString(Bytes.utf8(name));
        LuaFunction.GET.call(address, -2);
        return type(TOP);
    }

    /** Replaces a key by the next key and its value, in the table below it. At the end it only pops. */
    boolean next() {
        return LuaFunction.NEXT.call(address, -2) != 0;
    }

    boolean isTrue(int index) {
        return LuaFunction.TO_BOOLEAN.call(address, index) != 0;
    }

    double number(int index) {
        return Double.longBitsToDouble(LuaFunction.TO_NUMBER.call(address, index));
    }

    /** Of a string, or of a table without holes. */
    long length(int index) {
        return LuaFunction.LENGTH.call(address, index);
    }

    /** The beginning of a string; empty for another value. */
    Bytes string(int index, long mostBytes) {
        return type(index) == LuaType.STRING ? copy(index, Math.min(length(index), mostBytes)) : Bytes.EMPTY;
    }

    /**
     * The items of the only value on the stack, a table that has nothing but strings.
     *
     * @param beforeCopy is told the length of each string, and may refuse it by an exception
     */
    List<Bytes> strings(LongConsumer beforeCopy) {
        int count = (int) length(1);
        List<Bytes> strings = new ArrayList<>(count);
        for (int position = 1; position <= count; position++) {
            LuaFunction.GET_ITEM.call(address, 1, position);
            long length = length(TOP);
            beforeCopy.accept(length);
            strings.add(copy(TOP, length));
            if (position % RESERVED_SLOTS == 0) {
                pop(RESERVED_SLOTS);
            }
        }
        return strings;
    }

    private Bytes copy(int index, long length) {
        byte[] copy = new byte[(int) length];
        long start = LuaFunction.TO_STRING.call(address, index, 0);
        MemorySegment.copy(LuaAllocator.MEMORY, ValueLayout.JAVA_BYTE, start, copy, 0, copy.length);
        return Bytes.wrap(copy);
    }

    /** The beginning of a string, with spaces for control characters. */
    String line(int index) {
        String text = new String(string(index, MAX_LINE_BYTES).array(), StandardCharsets.UTF_8);
        return CONTROLS.replaceFrom(text, ' ');
    }
}
