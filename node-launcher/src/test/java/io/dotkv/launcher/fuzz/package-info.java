/** Coverage-guided fuzzing of the decoders of all layers. Start at {@link io.dotkv.launcher.fuzz.FuzzTarget}. */
@NullMarked
package io.dotkv.launcher.fuzz;

import org.jspecify.annotations.NullMarked;
