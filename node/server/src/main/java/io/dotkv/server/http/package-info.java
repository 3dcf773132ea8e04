/**
 * HTTP on the event loops of a node. The {@link io.dotkv.server.http.HttpResponder} of a port makes an
 * {@link io.dotkv.server.http.HttpExchange} of each request, whether it came by HTTP/1 or HTTP/2, and gives that to its
 * {@link io.dotkv.server.http.HttpRoute}s.
 */
@NullMarked
package io.dotkv.server.http;

import org.jspecify.annotations.NullMarked;
