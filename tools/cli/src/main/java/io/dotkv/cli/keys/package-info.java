/** The commands for ordinary keys and their data types: for one key, for several, and for a prefix. */
@NullMarked
package io.dotkv.cli.keys;

import org.jspecify.annotations.NullMarked;
