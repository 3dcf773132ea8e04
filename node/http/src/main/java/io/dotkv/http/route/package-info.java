/** What the API offers: each {@link io.dotkv.http.route.ApiRoute} maps requests to one rpc, and its answers back. */
@NullMarked
package io.dotkv.http.route;

import org.jspecify.annotations.NullMarked;
