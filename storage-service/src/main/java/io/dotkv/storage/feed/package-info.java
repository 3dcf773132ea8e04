/** Writes the history of changes. The packages below read it, and the changed rows, for watches. */
@NullMarked
package io.dotkv.storage.feed;

import org.jspecify.annotations.NullMarked;
