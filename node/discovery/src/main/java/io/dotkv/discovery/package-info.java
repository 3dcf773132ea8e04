/**
 * Turns seeds into addresses. A {@link io.dotkv.discovery.Seed} is what the operator wrote. {@link
 * io.dotkv.discovery.Discovery} gives each a {@link io.dotkv.discovery.SeedSource}, asks it on a thread of its own, and
 * bounds the time and the answer. An answer is a hint: the cluster layer decides whom to believe.
 */
@NullMarked
package io.dotkv.discovery;

import org.jspecify.annotations.NullMarked;
