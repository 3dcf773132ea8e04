/**
 * The cluster layer: the members with their health, and the layout. Other modules use {@link io.dotkv.cluster.api}.
 * Three machines decide: {@link io.dotkv.cluster.membership}, {@link io.dotkv.cluster.bootstrap} and {@link
 * io.dotkv.cluster.register}. {@link io.dotkv.cluster.local} passes events to them and carries out their effects.
 */
@NullMarked
package io.dotkv.cluster;

import org.jspecify.annotations.NullMarked;
