package io.dotkv.cli.api.process;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.ChannelSecurity;
import io.dotkv.client.internal.Client;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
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
        try (Client client = clientOf(endpoint)) {
            return serves(client);
        }
    }

    private static Client clientOf(Endpoint endpoint) {
        return new Client(List.of(endpoint), ANSWER, ChannelSecurity.NONE);
    }

    private static boolean serves(Client client) {
        try {
            return client.read(HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance())
                            .getStatus()
                    == ServingStatus.SERVING;
        } catch (CallFailed notYet) {
            return false;
        }
    }

    /** Waits until the child serves at the endpoint; false when it has died or the time is over. */
    public static boolean await(Child child, Endpoint endpoint, long deadlineNanos) throws InterruptedException {
        try (Client client = clientOf(endpoint)) {
            while (!serves(client)) {
                if (!child.isAlive() || System.nanoTime() - deadlineNanos > 0) {
                    return false;
                }
                Thread.sleep(LOOK_MILLIS);
            }
            return true;
        }
    }
}
