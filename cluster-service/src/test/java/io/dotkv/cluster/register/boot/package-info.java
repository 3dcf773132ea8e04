/** Tests of boots without the register. */
@NullMarked
package io.dotkv.cluster.register.boot;

import org.jspecify.annotations.NullMarked;
