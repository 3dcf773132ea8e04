/** The formats of the API: targets, query parameters, JSON, entity tags and problem details. */
@NullMarked
package io.dotkv.http.codec;

import org.jspecify.annotations.NullMarked;
