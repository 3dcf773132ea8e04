/**
 * Who holds a key at a replica, and who has to wait for that. {@link io.dotkv.storage.hold.Holders} has the rules. It
 * looks at the {@link io.dotkv.storage.hold.Latches} and {@link io.dotkv.storage.hold.Claims} of the replica, which
 * {@link io.dotkv.storage.hold.Holds} keeps together, and at the atomic programs of the storage.
 */
@NullMarked
package io.dotkv.storage.hold;

import org.jspecify.annotations.NullMarked;
