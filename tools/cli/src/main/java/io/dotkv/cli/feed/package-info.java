/** The commands for change feeds and the history of keys. */
@NullMarked
package io.dotkv.cli.feed;

import org.jspecify.annotations.NullMarked;
