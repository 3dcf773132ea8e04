/** The commands of {@code dotkv cluster} and {@code dotkv scrub}, with the reports that they print. */
@NullMarked
package io.dotkv.cli.cluster;

import org.jspecify.annotations.NullMarked;
