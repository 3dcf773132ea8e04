package io.dotkv.redis.rdb;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.FunctionCatalog;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of {@code FUNCTION DUMP}: an opcode and the source of each library, and the end of a {@link DumpedValue}.
 */
public final class DumpedLibraries {

    private static final int LIBRARY = 245;

    private DumpedLibraries() {}

    public static Bytes encode(List<Bytes> sources) {
        RdbOutput out = new RdbOutput(sources.stream().mapToInt(Bytes::length).sum());
        sources.forEach(source -> out.code(LIBRARY).string(source));
        return DumpedValue.sealed(out, RdbType.REDIS_7_2);
    }

    /** @throws CommandException if the payload is damaged, or has more than a cluster holds */
    public static List<Bytes> decode(Bytes payload, PayloadBudget budget) {
        RdbInput in = DumpedValue.opened(payload, budget);
        List<Bytes> sources = new ArrayList<>();
        long bytes = 0;
        while (in.remaining() > 0) {
            CommandException.unless(in.next() == LIBRARY, "ERR given type is not a function");
            sources.add(in.string());
            bytes += sources.getLast().length();
            CommandException.unless(
                    sources.size() <= FunctionCatalog.MAX_LIBRARIES && bytes <= FunctionCatalog.MAX_BYTES,
                    "ERR " + FunctionCatalog.TOO_LARGE);
        }
        return sources;
    }
}
