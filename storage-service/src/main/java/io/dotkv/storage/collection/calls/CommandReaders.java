package io.dotkv.storage.collection.calls;

import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.assigned.RowFetches;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The threads beside the shards that read the rows of commands.
 *
 * @param fetches for all commands while the disk is slow
 * @param preloads for the pipelines that a shard runs while it is fast
 * @param answers runs a pipeline that only reads. It refuses the work if too much waits, and reports a defect
 */
public record CommandReaders(
        RowFetches fetches,
        PipelinePreloads preloads,
        Function<Supplier<Outcome<Boolean>>, CompletionStage<Outcome<Boolean>>> answers) {}
