/** The commands for strict keys, sequences, leases and locks. */
@NullMarked
package io.dotkv.cli.strict;

import org.jspecify.annotations.NullMarked;
