/**
 * Linearizable keys and sequences: {@link io.dotkv.client.strict.Strict}, and
 * {@link io.dotkv.client.strict.AsyncStrict} with the same calls as stages. A write takes
 * {@link io.dotkv.client.strict.StrictOptions}, and returns a {@link io.dotkv.client.strict.StrictResult} also if its
 * condition does not hold.
 */
@NullMarked
package io.dotkv.client.strict;

import org.jspecify.annotations.NullMarked;
