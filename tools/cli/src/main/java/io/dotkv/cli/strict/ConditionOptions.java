package io.dotkv.cli.strict;

import com.google.common.primitives.Booleans;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.strict.StrictOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The condition of a strict write. */
final class ConditionOptions {
    @Option(names = "--if-version", paramLabel = "VERSION", description = "Only if the key has this version.")
    private @Nullable Long version;

    @Option(names = "--if-value", paramLabel = "VALUE", description = "Only if the key has this value.")
    private @Nullable String value;

    @Option(names = "--if-absent", description = "Only if the key has no value.")
    private boolean absent;

    @Option(names = "--if-found", description = "Only if the key has a value.")
    private boolean found;

    StrictOptions options() {
        UsageException.refuse(
                Booleans.countTrue(version != null, value != null, absent, found) > 1,
                "give at most one of the --if options");
        if (version != null) {
            return StrictOptions.ifVersion(version);
        } else if (value != null) {
            return StrictOptions.ifValue(value);
        } else if (absent) {
            return StrictOptions.ifAbsent();
        }
        return found ? StrictOptions.ifFound() : StrictOptions.DEFAULT;
    }
}
