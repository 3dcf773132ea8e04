/** Keys and values as bytes, and the codecs that turn them into objects. */
@NullMarked
package io.dotkv.client.data;

import org.jspecify.annotations.NullMarked;
