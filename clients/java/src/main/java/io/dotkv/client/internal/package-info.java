/**
 * The client of the command line: endpoints with fail-over, deadlines, and failures with their outcome.
 *
 * <p>{@link io.dotkv.client.call.Endpoint} names a node, {@link io.dotkv.client.internal.Channels} holds the
 * connections, {@link io.dotkv.client.internal.Client} makes single calls, {@link io.dotkv.client.Route}
 * carries many operations at once, {@link io.dotkv.client.internal.CallFailed} is how either fails.
 */
@NullMarked
package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import org.jspecify.annotations.NullMarked;
