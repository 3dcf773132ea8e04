/** The port between the engines and their files. */
@NullMarked
package io.dotkv.engine.journal.disk;

import org.jspecify.annotations.NullMarked;
