/** The storage engine in memory, off the heap. */
@NullMarked
package io.dotkv.engine.memory;

import org.jspecify.annotations.NullMarked;
