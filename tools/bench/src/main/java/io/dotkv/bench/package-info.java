/**
 * The benchmark: closed-loop load on a running cluster, and the floor with which it is compared.
 * {@link io.dotkv.bench.BenchSettings} has its settings, {@link io.dotkv.bench.Bench} runs it,
 * {@link io.dotkv.bench.ClosedLoop} keeps the operations in flight, {@link io.dotkv.bench.FloorNode}
 * is a node that only forwards messages.
 */
@NullMarked
package io.dotkv.bench;

import org.jspecify.annotations.NullMarked;
