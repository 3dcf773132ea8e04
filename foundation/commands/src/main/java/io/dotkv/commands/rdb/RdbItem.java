package io.dotkv.commands.rdb;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;

/** What an {@link RdbFile} holds. */
public sealed interface RdbItem {

    /**
     * A key of a type that DotKV has. {@link RdbFile#readValue} gives its elements.
     *
     * @param expiresMillis since 1970; 0 for never. It can have passed
     */
    record RdbKey(int database, Bytes name, long expiresMillis, Kind kind) implements RdbItem {}

    /**
     * A key of a type that DotKV lacks.
     *
     * @param type as {@code TYPE} replies it, such as {@code ReJSON-RL} of a module
     */
    record ForeignKey(int database, Bytes name, String type) implements RdbItem {}

    /**
     * Says of the key before it that KeyDB's {@code EXPIREMEMBER} has given some of its elements an expiry. The
     * elements were read without it.
     */
    record MemberExpiries(int database, Bytes name) implements RdbItem {}

    /** A library of functions, as {@code FUNCTION LOAD} takes it. */
    record LibrarySource(Bytes source) implements RdbItem {}

    /** What a module keeps beside the keys, such as the definitions of search indexes. */
    record ModuleData(String module) implements RdbItem {}
}
