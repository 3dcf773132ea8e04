package io.dotkv.simulation.redis;

import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Requests that a client sends at once, on one connection.
 *
 * @param lines each with its words between spaces
 * @param ended is told once what became of them
 * @param left is told of the replies when they leave their node, whether or not they arrive
 * @param faulted is told when the node answers one of its requests with the error of a fault
 */
public record Pipeline(
        int database,
        List<String> lines,
        Consumer<PipelineAnswer> ended,
        Consumer<PipelineAnswer> left,
        Runnable faulted) {

    public Pipeline(int database, List<String> lines, Consumer<PipelineAnswer> ended, Consumer<PipelineAnswer> left) {
        this(database, lines, ended, left, () -> {});
    }

    public Pipeline(int database, List<String> lines, Consumer<PipelineAnswer> ended) {
        this(database, lines, ended, _ -> {});
    }

    /** The requests, after the one that selects the database. */
    public List<Request> requests() {
        return Stream.concat(Stream.of("SELECT " + database), lines.stream())
                .map(line ->
                        new Request(Stream.of(line.split(" ")).map(Bytes::utf8).toList()))
                .toList();
    }
}
