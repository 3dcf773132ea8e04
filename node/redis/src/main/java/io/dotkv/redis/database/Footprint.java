package io.dotkv.redis.database;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;

/**
 * What a {@link Requester} notes about a program while it runs. The home sends these notes back with the reply.
 *
 * @param copies see {@link Requester#copies}
 * @param fed the keys to which it has added elements that blocked clients may wait for
 * @param writes its events, if the cluster has regions
 * @param writeCopies the least number of replicas that have confirmed one of those
 */
public record Footprint(
        int copies, List<Requester.Place> fed, SortedMap<PartitionId, DotSet> writes, int writeCopies) {}
