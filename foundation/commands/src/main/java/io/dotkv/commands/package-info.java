/**
 * The commands on one key, with the names, arguments and replies of Redis. A {@link io.dotkv.commands.Command} names a
 * {@link io.dotkv.commands.Verb} of {@link io.dotkv.commands.verbs.Verbs}. The verb's handler gets a
 * {@link io.dotkv.commands.Slot}, which holds the state of the key and collects the changes to it. The handler returns
 * a {@link io.dotkv.commands.Reply}.
 */
@NullMarked
package io.dotkv.commands;

import org.jspecify.annotations.NullMarked;
