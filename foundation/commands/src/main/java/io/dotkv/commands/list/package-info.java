/** The verbs on lists. */
@NullMarked
package io.dotkv.commands.list;

import org.jspecify.annotations.NullMarked;
