package io.dotkv.cli.api.process;

import io.dotkv.cli.api.Connection;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.node.NodeHealth;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import java.time.Duration;
import java.util.List;

/** Checks with the standard health service whether a node serves. */
public final class Readiness {
    /** A node that is down refuses at once. Only one that is short of processor time takes this long. */
    private static final Duration ANSWER = Duration.ofSeconds(30);

    private static final long LOOK_MILLIS = 100;

    private Readiness() {}

    /** Whether the node at the endpoint says that it serves, now. */
    public static boolean serves(Endpoint endpoint) {
        try (DotKv db = clientOf(endpoint)) {
            return serves(db, endpoint);
        }
    }

    private static DotKv clientOf(Endpoint endpoint) {
        return Connection.open(Connection.to(List.of(endpoint), ANSWER, Credentials.NONE));
    }

    private static boolean serves(DotKv db, Endpoint endpoint) {
        try {
            return db.admin().node(endpoint).health() == NodeHealth.SERVING;
        } catch (DotKvException notYet) {
            return false;
        }
    }

    /** Waits until the child serves at the endpoint; false when it has died or the time is over. */
    public static boolean await(Child child, Endpoint endpoint, long deadlineNanos) throws InterruptedException {
        try (DotKv db = clientOf(endpoint)) {
            while (!serves(db, endpoint)) {
                if (!child.isAlive() || System.nanoTime() - deadlineNanos > 0) {
                    return false;
                }
                Thread.sleep(LOOK_MILLIS);
            }
            return true;
        }
    }
}
