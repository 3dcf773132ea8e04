/**
 * Chooses the keys that full caches lose, and deletes none itself. {@code Caches} notes uses and writes. For each
 * database with a limit, a {@code CacheRoom} says what the other storages leave of it, a {@code CacheBudget} when to
 * measure and how much must go, and a {@code CacheShare} walks the keys twice: to measure and rank them, and to pick
 * those that rank lowest.
 */
@NullMarked
package io.dotkv.storage.cache;

import org.jspecify.annotations.NullMarked;
