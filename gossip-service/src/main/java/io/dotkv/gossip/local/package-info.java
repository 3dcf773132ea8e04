/** The local form of the layer: a shell around the pure {@code Epidemic}. */
@NullMarked
package io.dotkv.gossip.local;

import org.jspecify.annotations.NullMarked;
