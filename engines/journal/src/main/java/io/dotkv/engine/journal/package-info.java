/** The journal, its table and the event files, in front of every engine. */
@NullMarked
package io.dotkv.engine.journal;

import org.jspecify.annotations.NullMarked;
