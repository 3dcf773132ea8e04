/**
 * The assignment of partitions to members: {@link io.dotkv.cluster.api.layout.Formation} and
 * {@link io.dotkv.cluster.api.layout.Layout}, and with node numbers {@link io.dotkv.cluster.api.layout.NumberedLayout}.
 * How the next one follows from it: {@link io.dotkv.cluster.api.layout.LayoutFunction}.
 */
@NullMarked
package io.dotkv.cluster.api.layout;

import org.jspecify.annotations.NullMarked;
