/**
 * A key as a data structure. {@link io.dotkv.kernel.collections.KeyState} is what a command reads, and {@link
 * io.dotkv.kernel.collections.Edit} is what it changes. Neither says how the key is stored.
 */
@NullMarked
package io.dotkv.kernel.collections;

import org.jspecify.annotations.NullMarked;
