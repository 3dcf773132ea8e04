/** The verbs on hashes, and on the expiries of their fields. */
@NullMarked
package io.dotkv.commands.hash;

import org.jspecify.annotations.NullMarked;
