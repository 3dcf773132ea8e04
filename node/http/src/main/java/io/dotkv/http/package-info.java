/**
 * The HTTP/JSON API. {@link io.dotkv.http.HttpApi} checks the site of a request, finds its route, and runs the rpc of
 * that route inside the process.
 */
@NullMarked
package io.dotkv.http;

import org.jspecify.annotations.NullMarked;
