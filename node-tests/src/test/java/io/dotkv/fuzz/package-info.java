/** Coverage-guided fuzzing of the decoders of all layers. Start at {@link io.dotkv.fuzz.FuzzTarget}. */
@NullMarked
package io.dotkv.fuzz;

import org.jspecify.annotations.NullMarked;
