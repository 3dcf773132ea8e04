/**
 * The table of all verbs, and the classes that use verbs of several data types: planned removals, claims, and values in
 * memory.
 */
@NullMarked
package io.dotkv.commands.verbs;

import org.jspecify.annotations.NullMarked;
