/** The rows of one node's storage, for tools that rescue or compare data. */
@NullMarked
package io.dotkv.client.admin.storage;

import org.jspecify.annotations.NullMarked;
