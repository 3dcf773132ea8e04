package io.dotkv.commands;

import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.KeyState;

/**
 * The key of a running command.
 *
 * @param nowMillis the wall time
 * @param id random, and the same for each attempt of the command. Ids of list elements and random choices follow from
 *     it
 * @param maxValueBytes of a string, a field's value or a list element
 */
public record Slot(KeyState state, Edit edit, long nowMillis, CommandId id, int maxValueBytes) {}
