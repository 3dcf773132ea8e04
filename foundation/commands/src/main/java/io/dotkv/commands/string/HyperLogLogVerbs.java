package io.dotkv.commands.string;

import static io.dotkv.commands.Behavior.UNITES;
import static io.dotkv.commands.EventClass.STRING;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.types.HyperLogLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The verbs for a string that is a {@link HyperLogLog}. Commands on several keys read each source with the internal
 * verb {@code .pfget}, and add the union to a destination with {@code .pfmerge}.
 */
public final class HyperLogLogVerbs {

    public static final List<Verb> ALL = List.of(
            writer("pfadd", -2, UNITES, STRING.event("pfadd"), HyperLogLogVerbs::add),
            reader("pfcount", 2, (_, slot) -> Reply.of(decode(slot.string()).count())),
            reader(".pfget", 2, (_, slot) -> Reply.of(decode(slot.string()).encode())),
            writer(".pfmerge", 3, UNITES, STRING.event("pfadd"), HyperLogLogVerbs::merge));

    private HyperLogLogVerbs() {}

    private static HyperLogLog decode(@Nullable Bytes string) {
        if (string == null) {
            return new HyperLogLog();
        }
        HyperLogLog decoded = HyperLogLog.decode(string);
        if (decoded == null) {
            throw new CommandException(
                    HyperLogLog.hasHeader(string)
                            ? "INVALIDOBJ Corrupted HLL object detected"
                            : "WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        return decoded;
    }

    private static Reply add(List<Bytes> elements, Slot slot) {
        Bytes old = slot.string();
        HyperLogLog registers = decode(old);
        boolean isChanged = old == null;
        for (Bytes element : elements) {
            isChanged |= registers.add(element);
        }
        if (isChanged) {
            slot.putString(registers.encode());
        }
        return Reply.of(isChanged);
    }

    private static Reply merge(List<Bytes> words, Slot slot) {
        HyperLogLog union = decode(slot.string());
        union.addAll(decode(words.getFirst()));
        slot.putString(union.encode());
        return Reply.OK;
    }
}
