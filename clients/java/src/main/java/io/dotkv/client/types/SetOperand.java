package io.dotkv.client.types;

/**
 * One set of a combination.
 *
 * @param <K> the type of the key
 * @param key the key; if it has no such set, that counts as empty
 * @param removeWins whether its remove-wins set is meant, and not its add-wins set
 */
public record SetOperand<K>(K key, boolean removeWins) {}
