/**
 * The table of all verbs, and the classes that work with several data types. A {@code Removal} describes what a command
 * such as {@code LPOP} would remove, so that those elements can be removed later. A {@code MemoryValue} has the
 * whole value of one key in memory.
 */
@NullMarked
package io.dotkv.commands.verbs;

import org.jspecify.annotations.NullMarked;
