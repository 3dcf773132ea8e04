package io.dotkv.security;

import java.util.Locale;

/** Who may call an rpc. Nodes may call all. */
enum AccessLevel {
    /** Needs no credentials. */
    ANYONE,
    /** Any user. */
    USER,
    /** A user with the role read for the keys of the request. */
    READ,
    /** A user with the role write for the keys of the request. */
    WRITE,
    OPERATE,
    ADMIN,
    NODE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
