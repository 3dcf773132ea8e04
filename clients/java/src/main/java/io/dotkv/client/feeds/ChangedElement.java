package io.dotkv.client.feeds;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DataType;
import java.util.Optional;

/**
 * An element of a large collection.
 *
 * @param type of its collection
 * @param id identifies it in its collection: the first 16 bytes of the SHA-256 of its name. Empty for
 *     {@link ChangeKind#ELEMENTS_CLEARED}
 *
 * @param name the element of a set or sorted set, or the name of a field. Empty for a list, and for a removal among
 *     states, because nothing is kept of a removed element
 */
public record ChangedElement(DataType type, Bytes id, Optional<Bytes> name) {}
