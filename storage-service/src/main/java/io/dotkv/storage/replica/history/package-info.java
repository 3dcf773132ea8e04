/** The records of writes in a replica: reading them in order, and limiting their size. */
@NullMarked
package io.dotkv.storage.replica.history;

import org.jspecify.annotations.NullMarked;
