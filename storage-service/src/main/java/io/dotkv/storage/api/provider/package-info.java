/**
 * How a node finds and opens its engine: an {@link io.dotkv.storage.api.provider.EngineProvider} on the class path
 * opens it with {@link io.dotkv.storage.api.provider.EngineSettings}.
 */
@NullMarked
package io.dotkv.storage.api.provider;

import org.jspecify.annotations.NullMarked;
