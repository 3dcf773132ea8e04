package io.dotkv.launcher;

import org.junit.jupiter.api.AutoClose;

/** Runs commands against a {@link FakeCluster} of three nodes. */
abstract class FakeClusterTest extends CommandTest {
    @AutoClose
    final FakeCluster cluster = new FakeCluster(3);

    @Override
    String endpoints() {
        return cluster.endpoints();
    }
}
