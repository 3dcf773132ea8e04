package io.dotkv.launcher;

import io.dotkv.launcher.node.SharedNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs commands against the {@link SharedNode}, through endpoints that can be made to fail. */
@ExtendWith(SharedNode.class)
abstract class RealNodeTest extends CommandTest {
    @AutoClose
    final Relays cluster;

    /** With three endpoints. */
    RealNodeTest() {
        this(3);
    }

    RealNodeTest(int endpoints) {
        cluster = new Relays(endpoints);
    }

    @Override
    String endpoints() {
        return cluster.endpoints();
    }
}
