/** The gossip layer, a general epidemic broadcast. Other modules use {@link io.dotkv.gossip.api}. */
@NullMarked
package io.dotkv.gossip;

import org.jspecify.annotations.NullMarked;
