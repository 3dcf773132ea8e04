/** What gossip carries: rumours with their versions, digests of them, and their limits. */
@NullMarked
package io.dotkv.gossip.api.rumour;

import org.jspecify.annotations.NullMarked;
