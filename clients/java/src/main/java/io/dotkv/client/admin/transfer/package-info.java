/** Whole keys and functions in bulk, for tools that move data. */
@NullMarked
package io.dotkv.client.admin.transfer;

import org.jspecify.annotations.NullMarked;
