package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.script.LuaStack.LuaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads one value of Lua by the rules of Redis. A table can hold itself, or one string many times, so what is read is
 * counted, and charged to the script.
 */
final class FromLua {

    private static final int ITEM_BYTES = 32;

    private final LuaStack stack;
    private final ScriptBudget budget;
    private final boolean isResp3;
    private long bytes;

    FromLua(LuaStack stack, ScriptBudget budget, boolean isResp3) {
        this.stack = stack;
        this.budget = budget;
        this.isResp3 = isResp3;
    }

    /** What has been charged. */
    long bytes() {
        return bytes;
    }

    /** The words of a command, which {@code sandbox.lua} has checked and yielded in a table. */
    Request request() {
        return new Request(stack.strings(length -> charge(ITEM_BYTES + length)));
    }

    /** The value at the top. */
    Reply reply() {
        return reply(0);
    }

    private Reply reply(int depth) {
        charge(ITEM_BYTES);
        return switch (stack.type(LuaStack.TOP)) {
            case STRING -> new Reply.Bulk(string());
            case NUMBER -> Reply.of((long) stack.number(LuaStack.TOP));
            case BOOLEAN -> stack.isTrue(LuaStack.TOP) ? Reply.of(1) : isResp3 ? Reply.of(0) : Reply.NIL;
            case TABLE -> table(depth + 1);
            case NONE, NIL, LIGHT_USERDATA, OTHER -> Reply.NIL;
        };
    }

    private Reply table(int depth) {
        if (depth > ScriptLimits.MAX_DEPTH) {
            throw new CommandException("ERR reached lua stack limit");
        }
        stack.reserve();
        return field("err", LuaType.STRING, () -> new Reply.Failed(line()))
                .or(() -> field("ok", LuaType.STRING, () -> new Reply.Status(line())))
                .or(() -> field("double", LuaType.NUMBER, () -> new Reply.Real(stack.number(LuaStack.TOP))))
                .or(() -> field("big_number", LuaType.STRING, () -> Reply.text(line())))
                .or(() -> field("verbatim_string", LuaType.TABLE, this::verbatim))
                .or(() -> field("map", LuaType.TABLE, () -> entries(Reply.Shape.MAP, depth)))
                .or(() -> field("set", LuaType.TABLE, () -> entries(Reply.Shape.SET, depth)))
                .orElseGet(() -> array(depth));
    }

    private Optional<Reply> field(String name, LuaType type, Supplier<Reply> read) {
        Optional<Reply> reply = stack.pushField(name) == type ? Optional.of(read.get()) : Optional.empty();
        stack.pop(1);
        return reply;
    }

    private Reply verbatim() {
        return field("string", LuaType.STRING, () -> new Reply.Bulk(string())).orElse(Reply.array(List.of()));
    }

    private Reply array(int depth) {
        List<Reply> items = new ArrayList<>();
        while (stack.pushItem(items.size() + 1) != LuaType.NIL) {
            items.add(reply(depth));
            stack.pop(1);
        }
        stack.pop(1);
        return Reply.array(items);
    }

    private Reply entries(Reply.Shape shape, int depth) {
        List<Reply> items = new ArrayList<>();
        stack.pushNil();
        while (stack.next()) {
            Reply value = shape == Reply.Shape.MAP ? reply(depth) : null;
            stack.pop(1);
            items.add(reply(depth));
            if (value != null) {
                items.add(value);
            }
        }
        return new Reply.Items(shape, items);
    }

    private Bytes string() {
        long length = stack.length(LuaStack.TOP);
        charge(length);
        return stack.string(LuaStack.TOP, length);
    }

    private String line() {
        String line = stack.line(LuaStack.TOP);
        charge(line.length());
        return line;
    }

    private void charge(long more) {
        bytes += more;
        if (bytes > ScriptLimits.MAX_VALUE_BYTES) {
            throw new CommandException("ERR a call or the result of the script has more than "
                    + ScriptLimits.MAX_VALUE_BYTES + " bytes; give the script less work at once");
        }
        budget.use(more);
        budget.check();
    }
}
