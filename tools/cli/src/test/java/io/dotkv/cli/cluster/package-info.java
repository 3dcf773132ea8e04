@NullMarked
package io.dotkv.cli.cluster;

import org.jspecify.annotations.NullMarked;
