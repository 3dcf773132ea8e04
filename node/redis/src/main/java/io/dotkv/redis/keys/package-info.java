/**
 * The commands on several keys, and on all. Each is a program of commands on one key, written once for all databases.
 * Collections are read and written in parts, so their size does not bound them.
 * {@link io.dotkv.redis.keys.DataCommands} adds them to a node, with transactions and pops.
 */
@NullMarked
package io.dotkv.redis.keys;

import org.jspecify.annotations.NullMarked;
