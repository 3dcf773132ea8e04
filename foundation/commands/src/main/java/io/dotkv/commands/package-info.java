/**
 * The commands on one key, with the names, arguments and replies of Redis. A {@link io.dotkv.commands.Command} names a
 * {@link io.dotkv.commands.Verb} of {@link io.dotkv.commands.verbs.Verbs}. Its handler reads a {@link
 * io.dotkv.commands.Slot}, notes its changes there, and returns a {@link io.dotkv.commands.Reply}.
 */
@NullMarked
package io.dotkv.commands;

import org.jspecify.annotations.NullMarked;
