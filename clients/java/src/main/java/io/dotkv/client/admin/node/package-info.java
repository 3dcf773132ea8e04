/** The health, the settings and the traces of one process: {@link io.dotkv.client.admin.node.NodeAdmin}. */
@NullMarked
package io.dotkv.client.admin.node;

import org.jspecify.annotations.NullMarked;
