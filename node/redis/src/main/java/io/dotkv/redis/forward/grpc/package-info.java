/** The streams of forwarded programs, as calls of {@code ProgramService}. */
@NullMarked
package io.dotkv.redis.forward.grpc;

import org.jspecify.annotations.NullMarked;
