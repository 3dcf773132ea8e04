/** What change feeds ask of a replica and get from it, and the records of the history. */
@NullMarked
package io.dotkv.storage.api.feed;

import org.jspecify.annotations.NullMarked;
