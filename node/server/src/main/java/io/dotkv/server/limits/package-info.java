/** The memory plan of a node, and the limits that it enforces. */
@NullMarked
package io.dotkv.server.limits;

import org.jspecify.annotations.NullMarked;
