/** Reads the changes of a replica for a consumer: states from its log, and events from its history. */
@NullMarked
package io.dotkv.storage.feed.watch;

import org.jspecify.annotations.NullMarked;
