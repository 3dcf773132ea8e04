/** How a node is addressed and recognized. Nodes and the client library share this, so it needs only Java 17. */
@NullMarked
package io.dotkv.net;

import org.jspecify.annotations.NullMarked;
