/**
 * Makes sure that a call between processes reaches the node that it is meant for. The caller uses an
 * {@link io.dotkv.wire.identity.AddressedChannel}, which names that node in each call, and finds out by an
 * {@link io.dotkv.wire.identity.Identification} who is at the other end of each connection. The
 * {@link io.dotkv.wire.identity.IdentityCheck} of the called layer refuses what is meant for another node, and names
 * its own in each answer. {@link io.dotkv.wire.identity.Mismatches} logs and lists who answered in the place of whom.
 */
@NullMarked
package io.dotkv.wire.identity;

import org.jspecify.annotations.NullMarked;
