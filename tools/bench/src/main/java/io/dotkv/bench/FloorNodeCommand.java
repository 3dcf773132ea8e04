package io.dotkv.bench;

import io.dotkv.cli.api.process.ParentWatch;
import io.dotkv.client.call.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dotkv bench-floor-node}, an internal command that {@code dotkv bench --floor} starts. */
@Command(name = "bench-floor-node", hidden = true, description = "A node that only forwards messages.")
public final class FloorNodeCommand implements Callable<Integer> {
    @Option(names = "--listen", required = true, description = "Where to listen.")
    private String listen = "";

    @Option(names = "--peers", required = true, description = "The addresses of the two other nodes.")
    private String peers = "";

    @Option(names = "--value-size", required = true, description = "Size of each value in bytes.")
    private int valueBytes;

    @Option(names = "--parent-pid", required = true, description = "Exit when this process ends.")
    private long parentPid;

    @Option(names = "--journal", description = "A new file. Writes are acknowledged when they are synced in it.")
    private @Nullable Path journal;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (FloorNode node = new FloorNode(Endpoint.parse(listen), Endpoint.parseAll(peers), valueBytes, journal)) {
            node.start();
            ParentWatch.onGone(parentPid, node::stop);
            node.awaitEnd();
        }
        return 0;
    }
}
