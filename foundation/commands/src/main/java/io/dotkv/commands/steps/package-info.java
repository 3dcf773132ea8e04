/**
 * Long commands as series of short ones. A replica refuses a command that exceeds its {@link
 * io.dotkv.commands.Allowance}, and the Redis port then runs the {@link io.dotkv.commands.steps.Steps} of that command
 * while it keeps other clients away from the key. Each subclass divides one family of commands.
 */
@NullMarked
package io.dotkv.commands.steps;

import org.jspecify.annotations.NullMarked;
