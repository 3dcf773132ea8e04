package io.dotkv.cli;

import org.junit.jupiter.api.AutoClose;

/** Runs commands against a {@link FakeCluster} of three nodes. */
abstract class FakeClusterTest extends CommandTest {
    @AutoClose
    final FakeCluster cluster = new FakeCluster(3);

    @Override
    public String endpoints() {
        return cluster.endpoints();
    }
}
