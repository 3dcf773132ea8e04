/**
 * Boots without the register. A starting member counts the answers of its keepers in a {@link
 * io.dotkv.cluster.register.boot.GrantRound}. Each of them answers from its {@link
 * io.dotkv.cluster.register.boot.Keeper}, which stores {@link io.dotkv.cluster.register.boot.KeptGrants}. See {@code
 * docs/internals/decisions/0195-boots-from-a-reserve.md}.
 */
@NullMarked
package io.dotkv.cluster.register.boot;

import org.jspecify.annotations.NullMarked;
