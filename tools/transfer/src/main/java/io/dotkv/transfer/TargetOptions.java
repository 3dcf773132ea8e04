package io.dotkv.transfer;

import io.dotkv.cli.api.EndpointOption;
import io.dotkv.cli.api.LevelOption;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.Retry;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/** Where {@code load} and {@code import} write, and in which form they report. */
public final class TargetOptions {
    @Mixin
    private LevelOption level = new LevelOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private EndpointOption endpoint = new EndpointOption();

    public Consistency level() {
        return level.level();
    }

    public Output form() {
        return output.form();
    }

    /** The settings of a client that finds the replicas of each key. The caller bounds its memory. */
    public DotKv.Builder client(Duration patience, int inFlight) {
        return endpoint.settings(patience)
                .retry(Retry.FAIL_OVER)
                .discovery(true)
                .maxInFlight(inFlight)
                .maxPendingBytes(Long.MAX_VALUE);
    }
}
