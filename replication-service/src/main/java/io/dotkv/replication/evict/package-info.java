/**
 * Keeps caches within their limits. The {@code Evictor} gives the own storage the {@code CacheRules} and asks it for
 * victims. {@code VictimDeletion} turns those into ordinary replicated deletes, under a {@code SettingsLease}.
 */
@NullMarked
package io.dotkv.replication.evict;

import org.jspecify.annotations.NullMarked;
