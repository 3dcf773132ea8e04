package io.dotkv.launcher.node;

import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.replica.ReplicaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Which keys have a history, and how many recent writes a node remembers. */
public final class RetainOption {
    @Option(
            names = "--retain",
            paramLabel = "PREFIX=TIME",
            split = ",",
            description = "Keep the history of the keys with this prefix for so long, such as orders/=7d. "
                    + "A TIME alone is for all keys. Use the same on all nodes. Default: no history.")
    private List<String> rules = new ArrayList<>();

    @Option(
            names = "--retain-mib",
            paramLabel = "MIB",
            description = "Keep only about so much of the newest history in each partition, of all prefixes together. "
                    + "Use the same on all nodes. Default: 0, no limit.")
    private int mib;

    @Option(
            names = "--catch-up-writes",
            paramLabel = "COUNT",
            defaultValue = "" + ReplicaSettings.LOG_BUDGET,
            description = "Remember so many recent writes, of all partitions together, for nodes that are away. "
                    + "A node that has missed more compares whole partitions. Default: ${DEFAULT-VALUE}.")
    private long catchUpWrites = ReplicaSettings.LOG_BUDGET;

    Retention retention() {
        if (mib < 0 || (mib > 0 && rules.isEmpty())) {
            throw new UsageException(mib < 0 ? "--retain-mib takes 0 or more" : "--retain-mib requires --retain");
        }
        SortedMap<Bytes, Long> millis = new TreeMap<>();
        for (String rule : rules) {
            int split = rule.lastIndexOf('=');
            try {
                millis.put(
                        Bytes.utf8(rule.substring(0, Math.max(0, split))),
                        new DurationConverter()
                                .convert(rule.substring(split + 1))
                                .toMillis());
            } catch (TypeConversionException e) {
                throw new UsageException("--retain: " + e.getMessage());
            }
        }
        return new Retention(millis, (long) mib << 20);
    }

    long catchUpWrites() {
        if (catchUpWrites < 0) {
            throw new UsageException("--catch-up-writes takes 0 or more");
        }
        return catchUpWrites;
    }
}
