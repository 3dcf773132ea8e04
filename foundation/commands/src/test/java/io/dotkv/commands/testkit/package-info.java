/** Random commands, for the tests of all modules that run commands. */
@NullMarked
package io.dotkv.commands.testkit;

import org.jspecify.annotations.NullMarked;
