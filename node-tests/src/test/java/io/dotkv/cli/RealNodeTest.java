package io.dotkv.cli;

import io.dotkv.launcher.node.SharedNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs commands against the {@link SharedNode}, through endpoints that can be made to fail. */
@ExtendWith(SharedNode.class)
public abstract class RealNodeTest extends CommandTest {
    @AutoClose
    public final Relays cluster;

    /** With three endpoints. */
    public RealNodeTest() {
        this(3);
    }

    public RealNodeTest(int endpoints) {
        cluster = new Relays(endpoints);
    }

    @Override
    public String endpoints() {
        return cluster.endpoints();
    }
}
