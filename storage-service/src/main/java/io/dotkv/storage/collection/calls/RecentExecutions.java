package io.dotkv.storage.collection.calls;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Execution;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** The last writing commands of a storage with their replies, so that a retry gets the same one. Any thread. */
final class RecentExecutions {

    private static final long MAX_BYTES = 4 << 20;
    private static final int ENTRY_BYTES = 512;

    private record Name(CommandId id, String verb, Key key) {}

    /** @param digest the {@link ArgumentDigest} of its command */
    record Remembered(Execution execution, long digest) {
        /** Whether a command with the other digest is certainly another write. */
        boolean differsFrom(long other) {
            return digest != ArgumentDigest.NONE && digest != other;
        }
    }

    private final LinkedHashMap<Name, Remembered> executions = new LinkedHashMap<>();
    private long bytes;

    synchronized @Nullable Remembered find(CommandId id, Command command) {
        return executions.get(new Name(id, command.verb().name(), command.key()));
    }

    synchronized void add(CommandId id, Command command, Remembered execution) {
        long weight = weightOf(execution);
        if (weight <= MAX_BYTES / 2) {
            Remembered former = executions.put(new Name(id, command.verb().name(), command.key()), execution);
            bytes += weight - (former == null ? 0 : weightOf(former));
        }
        while (bytes > MAX_BYTES) {
            bytes -= weightOf(executions.pollFirstEntry().getValue());
        }
    }

    private static long weightOf(Remembered remembered) {
        return ENTRY_BYTES + remembered.execution.weightBytes();
    }
}
