/** The OpenAPI document, which is made of the routes and the protos. */
@NullMarked
package io.dotkv.http.openapi;

import org.jspecify.annotations.NullMarked;
