/** What change feeds ask of a replica and get from it, and the records of the history. */
@NullMarked
package io.dotkv.storage.feed;

import org.jspecify.annotations.NullMarked;
