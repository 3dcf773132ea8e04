package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.UsageException;
import io.dotkv.server.limits.MachineShare;
import io.dotkv.server.limits.MemoryPlan;
import io.dotkv.server.limits.OwnMemory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the memory of a node. */
public final class MemoryOptions {
    private static final int MIB = 1 << 20;
    private static final long EMBEDDED_BYTES = 1024L * MIB;

    @Option(
            names = "--memory-mib",
            paramLabel = "MIB",
            description =
                    "Memory limit of the process in MiB, heap included; at least 512, more with larger "
                            + "values. auto takes three quarters of the machine or container. "
                            + "Default: the container's limit or a quarter of the machine, at most 1024, or what the other options need.")
    private @Nullable String memoryMib;

    @Option(
            names = "--block-cache-mib",
            paramLabel = "MIB",
            description = "Part of it for the block cache, in MiB. Default: the remainder.")
    private @Nullable Integer blockCacheMib;

    @Option(
            names = "--memtable-mib",
            paramLabel = "MIB",
            description = "Part of it for write buffers (memtables), in MiB. Default: a twelfth, at most 256.")
    private @Nullable Integer memtableMib;

    /**
     * The plan that the options make, or a usage error when the parts do not fit. An embedded node plans with the heap
     * that the start script would give it.
     */
    public MemoryPlan plan(int maxValueBytes, boolean isDataInMemory, boolean isEmbedded) {
        MemoryPlan.Wishes wishes = new MemoryPlan.Wishes(
                limit().or(() -> isEmbedded ? Optional.of(EMBEDDED_BYTES) : Optional.empty()),
                bytes("--block-cache-mib", blockCacheMib),
                bytes("--memtable-mib", memtableMib));
        long heap = isEmbedded
                ? wishes.limit().orElseThrow() * 3 / 8
                : Runtime.getRuntime().maxMemory();
        try {
            return isDataInMemory
                    ? MemoryPlan.ofDataInMemory(
                            wishes.limit(), OwnMemory.usual(), OwnMemory.total(), heap, maxValueBytes)
                    : MemoryPlan.of(wishes, OwnMemory.usual(), OwnMemory.total(), heap, maxValueBytes);
        } catch (IllegalArgumentException tooSmall) {
            throw new UsageException(String.valueOf(tooSmall.getMessage()));
        }
    }

    private Optional<Long> limit() {
        if (memoryMib == null) {
            return Optional.empty();
        }
        if (memoryMib.equalsIgnoreCase("auto")) {
            return Optional.of(MachineShare.autoBytes(OwnMemory.usual(), OwnMemory.total()));
        }
        try {
            return bytes("--memory-mib", Integer.valueOf(memoryMib));
        } catch (NumberFormatException e) {
            throw new UsageException("--memory-mib takes a whole number of MiB or auto, not '" + memoryMib + "'");
        }
    }

    private Optional<Long> bytes(String option, @Nullable Integer mib) {
        refuse(mib != null && mib < 1, option + " takes 1 or more");
        return Optional.ofNullable(mib).map(given -> (long) given * MIB);
    }
}
