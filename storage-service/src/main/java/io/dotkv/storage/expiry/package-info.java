/** Removes the values whose time has passed. */
@NullMarked
package io.dotkv.storage.expiry;

import org.jspecify.annotations.NullMarked;
