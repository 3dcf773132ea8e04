/** Tests of the Redis port on nodes in this process. */
@NullMarked
package io.dotkv.launcher.redis;

import org.jspecify.annotations.NullMarked;
