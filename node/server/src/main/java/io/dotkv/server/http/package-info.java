/**
 * HTTP/1 on the event loops of a node. The {@link io.dotkv.server.http.HttpResponder} of a port gives each request to
 * its {@link io.dotkv.server.http.HttpRoute}s.
 */
@NullMarked
package io.dotkv.server.http;

import org.jspecify.annotations.NullMarked;
