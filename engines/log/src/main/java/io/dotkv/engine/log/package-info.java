/** The storage engine with append-only segments and an index in memory. */
@NullMarked
package io.dotkv.engine.log;

import org.jspecify.annotations.NullMarked;
