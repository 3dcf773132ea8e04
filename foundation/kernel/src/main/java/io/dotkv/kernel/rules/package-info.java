/** Which rules of partitioning hold under which layout, also while one of them changes. */
@NullMarked
package io.dotkv.kernel.rules;

import org.jspecify.annotations.NullMarked;
