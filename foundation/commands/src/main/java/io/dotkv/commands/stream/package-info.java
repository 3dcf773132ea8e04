/** The verbs on streams and their consumer groups. */
@NullMarked
package io.dotkv.commands.stream;

import org.jspecify.annotations.NullMarked;
