/** Clients of strict keys, feeds and expiry. Each checks the answers that it gets. */
@NullMarked
package io.dotkv.simulation.workload;

import org.jspecify.annotations.NullMarked;
