/** The verbs on sets and sorted sets. */
@NullMarked
package io.dotkv.commands.set;

import org.jspecify.annotations.NullMarked;
