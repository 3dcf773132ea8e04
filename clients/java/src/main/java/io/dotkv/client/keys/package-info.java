/**
 * Ordinary keys with plain values. Start at {@link io.dotkv.client.keys.Keys}.
 *
 * <p>A read returns {@link io.dotkv.client.keys.Siblings}: all concurrent values, with a {@link
 * io.dotkv.client.keys.Context}. A write with that context replaces exactly these values.
 */
@NullMarked
package io.dotkv.client.keys;

import org.jspecify.annotations.NullMarked;
