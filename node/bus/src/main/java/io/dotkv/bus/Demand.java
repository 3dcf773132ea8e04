package io.dotkv.bus;

import io.dotkv.proto.bus.v1.Space;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts the interests of all nodes by space, so that a hot path learns with one read that nobody listens. Any thread.
 */
final class Demand {

    private final AtomicIntegerArray interests = new AtomicIntegerArray(Space.values().length);

    void change(Space space, int by) {
        interests.addAndGet(space.getNumber(), by);
    }

    boolean exists(Space space) {
        return interests.get(space.getNumber()) > 0;
    }
}
