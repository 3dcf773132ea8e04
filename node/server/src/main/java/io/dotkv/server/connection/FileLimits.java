package io.dotkv.server.connection;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the files that the process may open, so that connections never use those that the storage needs.
 *
 * @param total how many files the process may open, {@code ulimit -n}
 */
public record FileLimits(long total) {
    /** Below this a node does not start. */
    public static final int LEAST = 192;

    private static final int USUAL_ENGINE_FILES = 512;
    private static final int MOST_ENGINE_FILES = 65_536;
    private static final int MOST_CONNECTIONS = 20_000;
    private static final int OWN_FILES = 128;

    /** Those of this process; without a limit where the system does not tell one. */
    public static FileLimits ofProcess() {
        return new FileLimits(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : Long.MAX_VALUE);
    }

    /**
     * Files that the storage engine keeps open, at most: a quarter of all up to 512, or what the most connections and
     * the reserve leave, up to 65,536.
     */
    public int engineFiles() {
        return Math.clamp(
                total - reserve() - MOST_CONNECTIONS, (int) Math.min(USUAL_ENGINE_FILES, total / 4), MOST_ENGINE_FILES);
    }

    /**
     * Connections that are taken, at most: all but the engine's files and a reserve of an eighth, or 128; up to 20,000.
     */
    public int connections() {
        return Math.clamp(total - engineFiles() - reserve(), 1, MOST_CONNECTIONS);
    }

    private long reserve() {
        return Math.max(OWN_FILES, total / 8);
    }
}
