package io.dotkv.demo;

import io.dotkv.client.call.Endpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Keeps the file of the {@link DemoLink}, which says who is cut off, and where the nodes are. Threading: any thread.
 */
final class DemoCuts {
    private final Path file;
    private volatile DemoLink link;

    DemoCuts(Path folder, DemoLink link) throws IOException {
        this.file = folder.resolve("demo-" + link.pid() + ".link");
        this.link = link;
        link.write(file);
    }

    Path file() {
        return file;
    }

    boolean isCutOff(DemoNode node) {
        return link.cutOff().contains(node.listen().port());
    }

    /** Returns when the running nodes have obeyed. One that does not answer in time finds the change by itself. */
    synchronized void set(DemoNode node, boolean isCut, List<Endpoint> running) throws IOException {
        publish(link.withCut(node.listen().port(), isCut), running);
    }

    DemoRegions regions() {
        return link.regions();
    }

    /** Changes the regions, and returns like {@link #set}. */
    synchronized void change(UnaryOperator<DemoRegions> change, List<Endpoint> running) throws IOException {
        DemoLink next = link.with(change.apply(link.regions()));
        if (!next.equals(link)) {
            publish(next, running);
        }
    }

    private void publish(DemoLink next, List<Endpoint> running) throws IOException {
        next.write(file);
        link = next;
        RoundTrip.through(running);
    }

    /** A file that stays does no harm: its secret ends with the demo. */
    void delete() {
        var _ = file.toFile().delete();
    }
}
