package io.dotkv.simulation.history;

import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;

/**
 * A request of a client, as the node that coordinated it has answered it.
 *
 * @param what the request in words
 * @param region that of the node; empty without regions
 * @param tookNanos true time from its arrival to its answer
 */
public record AnsweredRequest(
        String what, String region, Operation.Coordinated operation, long tookNanos, Result<?> result) {}
