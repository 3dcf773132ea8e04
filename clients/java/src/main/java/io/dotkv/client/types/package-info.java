/**
 * Counters, sets, flags, registers and maps. Start at {@link io.dotkv.client.types.Types}.
 *
 * <p>They are CRDTs: concurrent changes through different nodes merge by the rules of the type, so a change needs no
 * earlier read. A {@link io.dotkv.client.types.Change} writes them, and a {@link io.dotkv.client.data.Content} is what
 * a read returns.
 */
@NullMarked
package io.dotkv.client.types;

import org.jspecify.annotations.NullMarked;
