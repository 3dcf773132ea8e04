/**
 * The commands of {@code dotkv cluster}: nodes, status, layout, converge, plan, rebalance, replicas, leave and remove,
 * with the reports that they print.
 */
@NullMarked
package io.dotkv.cli.cluster;

import org.jspecify.annotations.NullMarked;
