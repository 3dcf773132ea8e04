/** The records of writes in a replica: reading them in order, and limiting their size. */
@NullMarked
package io.dotkv.storage.feed.history;

import org.jspecify.annotations.NullMarked;
