package io.dotkv.commands.rdb;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.function.Consumer;

/**
 * The payload of {@code FUNCTION DUMP}: an opcode and the source of each library, and the end of a {@link DumpedValue}.
 */
public final class DumpedLibraries {

    static final int LIBRARY = 245;

    private DumpedLibraries() {}

    public static Bytes encode(List<Bytes> sources) {
        RdbOutput out = new RdbOutput(sources.stream().mapToInt(Bytes::length).sum());
        sources.forEach(source -> out.code(LIBRARY).string(source));
        return DumpedValue.sealed(out, RdbVersion.REDIS_7_2.number());
    }

    /**
     * @param sources gets the source of each library
     * @throws CommandException if the payload is damaged
     */
    public static void decode(Bytes payload, ValueBudget budget, Consumer<Bytes> sources) {
        for (RdbInput in = DumpedValue.opened(payload, budget); in.remaining() > 0; ) {
            CommandException.unless(in.next() == LIBRARY, "ERR given type is not a function");
            sources.accept(in.string());
        }
    }
}
