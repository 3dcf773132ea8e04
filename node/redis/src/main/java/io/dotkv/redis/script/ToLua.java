package io.dotkv.redis.script;

import com.google.common.collect.Lists;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;

/** Pushes replies as values of Lua, by the rules of Redis. */
record ToLua(LuaStack stack, boolean isResp3) {

    void push(Reply reply) {
        stack.reserve();
        switch (reply) {
            case Reply.Status(String text) -> wrap("ok", () -> stack.pushString(Bytes.utf8(text)));
            case Reply.Failed(String text, var _) -> wrap("err", () -> stack.pushString(Bytes.utf8(text)));
            case Reply.Int(long value) -> stack.pushNumber((double) value);
            case Reply.Real(double value) when isResp3 -> wrap("double", () -> stack.pushNumber(value));
            case Reply.Real(double value) -> stack.pushString(Bytes.utf8(Doubles.format(value)));
            case Reply.Bulk(Bytes bytes) -> stack.pushString(bytes);
            case Reply.Nil _ when isResp3 -> stack.pushNil();
            case Reply.Nil _ -> stack.pushFalse();
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> push(shape.in(isResp3), items);
        }
    }

    private void push(Reply.Shape shape, List<Reply> items) {
        switch (shape) {
            case ARRAY, PUSH -> pushArray(items);
            case PAIRS -> pushArray(Lists.transform(Lists.partition(items, 2), Reply::array));
            case SET -> wrap("set", () -> pushFields(items, 1));
            case MAP, PAIRED_MAP -> wrap("map", () -> pushFields(items, 2));
        }
    }

    private void pushArray(List<Reply> items) {
        stack.pushTable(items.size());
        for (int at = 0; at < items.size(); at++) {
            push(items.get(at));
            stack.setItem(at + 1);
        }
    }

    /** Pushes a table for a map (two items per entry) or a set (one item per entry, which gets the value true). */
    private void pushFields(List<Reply> items, int itemsPerEntry) {
        stack.pushTable(0);
        for (List<Reply> entry : Lists.partition(items, itemsPerEntry)) {
            // Lua refuses nil as a key, so keys follow the rules of RESP2, which turn nil into false.
            new ToLua(stack, false).push(entry.getFirst());
            if (itemsPerEntry == 1) {
                stack.pushTrue();
            } else {
                push(entry.getLast());
            }
            stack.setField();
        }
    }

    private void wrap(String field, Runnable value) {
        stack.pushTable(0);
        stack.pushString(Bytes.utf8(field));
        value.run();
        stack.setField();
    }
}
