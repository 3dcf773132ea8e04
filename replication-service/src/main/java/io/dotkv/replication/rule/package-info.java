/** Changes the rule of partitioning of an empty database. */
@NullMarked
package io.dotkv.replication.rule;

import org.jspecify.annotations.NullMarked;
