/**
 * This node's part of the cluster register, which contains the agreed state:
 * {@link io.dotkv.cluster.register.RegisterNode} maps events to effects. The consensus itself is in {@code paxos}, the
 * value in {@code state}, its form on disk and on the wire in {@code format}. The boots that a region gives without the
 * register are in {@code boot}.
 */
@NullMarked
package io.dotkv.cluster.register;

import org.jspecify.annotations.NullMarked;
