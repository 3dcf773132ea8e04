/**
 * The holders of keys at a replica, and the accesses that have to wait for them. {@link io.dotkv.storage.hold.Holders}
 * has the rules. It looks at the {@link io.dotkv.storage.hold.Latches} of the replica, and at the atomic programs of
 * the storage.
 */
@NullMarked
package io.dotkv.storage.hold;

import org.jspecify.annotations.NullMarked;
