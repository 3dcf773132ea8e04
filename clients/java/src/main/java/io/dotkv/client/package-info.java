/**
 * The client of the command line: endpoints with fail-over, deadlines, and failures with their outcome.
 *
 * <p>{@link io.dotkv.client.Endpoint} names a node, {@link io.dotkv.client.Channels} holds the
 * connections, {@link io.dotkv.client.Client} makes single calls, {@link io.dotkv.client.Route}
 * carries many operations at once, {@link io.dotkv.client.CallFailed} is how either fails.
 */
@NullMarked
package io.dotkv.client;

import org.jspecify.annotations.NullMarked;
