/**
 * The verbs that work on a key of any Redis type: its expiry, its size and last use (as for {@code OBJECT} and
 * eviction), and scans of its elements.
 */
@NullMarked
package io.dotkv.commands.key;

import org.jspecify.annotations.NullMarked;
