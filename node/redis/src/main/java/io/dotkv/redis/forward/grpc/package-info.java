/** The lines of travelling programs, as streams of {@code ProgramService}. */
@NullMarked
package io.dotkv.redis.forward.grpc;

import org.jspecify.annotations.NullMarked;
