package io.dotkv.server.limits;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** How much of its machine or container a node takes. */
public final class MachineShare {
    /** The start script counts the processors before {@code --cores} hides some from Java. */
    private static final String CORES_BY_SCRIPT = "dotkv.machineCores";

    /** Less than one part in so many is a small share. */
    private static final int SMALL = 4;

    private MachineShare() {}

    /** The processors of the machine, or those that the container may use. */
    public static int cores() {
        return Integer.getInteger(CORES_BY_SCRIPT, Runtime.getRuntime().availableProcessors());
    }

    /**
     * What {@code --memory-mib auto} stands for, in bytes: three quarters, and no less than without the option. The
     * rest is for the system and its cache of files. The start script has the same rule.
     */
    public static long autoBytes(long usualBytes, long totalBytes) {
        return Math.max(usualBytes, ((totalBytes >> 20) * 3 / 4) << 20);
    }

    /** What a node says at its start if it uses less than a quarter of the memory or of the processors. */
    public static Optional<String> notice(long limitBytes, long totalBytes, int cores, int totalCores) {
        List<String> parts = new ArrayList<>();
        if ((limitBytes >> 20) < (totalBytes >> 20) / SMALL) {
            parts.add(
                    (limitBytes >> 20) + " of " + (totalBytes >> 20) + " MiB (--memory-mib auto takes three quarters)");
        }
        if (SMALL * cores < totalCores) {
            parts.add(cores + " of " + totalCores + " processors (--cores sets the number)");
        }
        return parts.isEmpty()
                ? Optional.empty()
                : Optional.of("uses only a small part of this machine: " + String.join(", and ", parts));
    }
}
