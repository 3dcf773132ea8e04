package io.dotkv.discovery;

import io.dotkv.net.HostPort;
import java.io.IOException;
import java.util.List;

/** Knows the addresses that a seed stands for. One thread at a time asks it. */
@FunctionalInterface
interface SeedSource {
    /**
     * The addresses now, each as {@link HostPort#parse} is to read it. Blocks.
     *
     * @throws IOException with a sentence for the operator
     */
    List<String> lookUp() throws IOException, InterruptedException;
}
