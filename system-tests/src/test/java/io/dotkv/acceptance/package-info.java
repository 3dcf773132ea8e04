/** Whole clusters of real processes on this machine, used as people use them and killed as machines kill them. */
@NullMarked
package io.dotkv.acceptance;

import org.jspecify.annotations.NullMarked;
