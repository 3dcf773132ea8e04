package io.dotkv.acceptance;

import java.util.Random;
import java.util.function.BooleanSupplier;

/** What some clients of {@link DrillTest} do during its faults, and what must hold afterwards. */
interface Workload {
    /** A new client, for one thread. Each call makes one operation, and tells whether it was acknowledged. */
    BooleanSupplier client(int number, Random random);

    /** Called when the clients have ended and all nodes serve. */
    void check();
}
