/**
 * The numbered Redis databases. {@link io.dotkv.redis.database.Databases} has them all, and tells
 * {@link io.dotkv.redis.database.ChangeListener listeners} what commands have changed. A
 * {@link io.dotkv.redis.database.Database} runs commands on one key, and
 * {@link io.dotkv.redis.database.KeyProgram programs}, which see the database as a
 * {@link io.dotkv.redis.database.Keyspace}. Every request goes through the client API in the name of a
 * {@link io.dotkv.redis.database.Requester}.
 */
@NullMarked
package io.dotkv.redis.database;

import org.jspecify.annotations.NullMarked;
