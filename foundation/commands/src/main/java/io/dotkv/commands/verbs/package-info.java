/** The table of all verbs, and what builds on several families: planned removals, claims, and values in memory. */
@NullMarked
package io.dotkv.commands.verbs;

import org.jspecify.annotations.NullMarked;
