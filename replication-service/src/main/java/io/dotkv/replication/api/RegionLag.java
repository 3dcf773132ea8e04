package io.dotkv.replication.api;

import java.util.OptionalLong;

/**
 * How far one region is behind another, as one node knows it. The lag is the age of the oldest write of the first
 * region that no majority of the replicas in the second has confirmed. Both times are empty while the node knows no
 * bound, as after the start of a whole region that is cut off.
 *
 * @param lagNanos as the nodes of the first region have measured it within the last two seconds. If one of them is
 *     silent for longer, it equals the bound
 * @param atMostNanos a bound for the present lag, which also counts the time since those measurements
 * @param isUp whether the heartbeats of the first region arrive in the second
 */
public record RegionLag(String from, String to, OptionalLong lagNanos, OptionalLong atMostNanos, boolean isUp) {}
