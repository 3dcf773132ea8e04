/** The commands for strict keys, sequences, leases and locks. */
@NullMarked
package io.dotkv.launcher.cli.strict;

import org.jspecify.annotations.NullMarked;
