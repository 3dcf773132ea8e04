/** The verbs that work on a key of any kind: its expiry, its use in a cache, and scans of its elements. */
@NullMarked
package io.dotkv.commands.key;

import org.jspecify.annotations.NullMarked;
