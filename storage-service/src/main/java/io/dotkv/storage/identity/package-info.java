/**
 * Whose storage this is: the {@link io.dotkv.storage.identity.Identity}, with its
 * {@link io.dotkv.storage.identity.Owner}, in an
 * {@link io.dotkv.storage.identity.IdentityStore}, which is a file beside the engine
 * ({@link io.dotkv.storage.identity.FileIdentityStore}) or, with an engine in memory, a record in it
 * ({@link io.dotkv.storage.identity.EngineIdentityStore}).
 */
@NullMarked
package io.dotkv.storage.identity;

import org.jspecify.annotations.NullMarked;
