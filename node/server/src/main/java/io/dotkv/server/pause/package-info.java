/**
 * Handles pauses of the process. Calls that may have waited in its socket buffers begin only after their connection has
 * shown that no cancellation is pending. Begin with {@link io.dotkv.server.pause.HeldCalls}.
 */
@NullMarked
package io.dotkv.server.pause;

import org.jspecify.annotations.NullMarked;
