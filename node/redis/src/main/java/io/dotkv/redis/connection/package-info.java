/**
 * The commands that concern the connection and the node, and no key. {@link
 * io.dotkv.redis.connection.ConnectionCommands} adds them all.
 */
@NullMarked
package io.dotkv.redis.connection;

import org.jspecify.annotations.NullMarked;
