/** Change feeds: a watch follows one replica of each partition, and consumer groups share the partitions. */
@NullMarked
package io.dotkv.replication.feed;

import org.jspecify.annotations.NullMarked;
