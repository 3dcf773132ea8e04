package io.dotkv.commands.rdb;

/** The versions of RDB that DotKV writes, named after the first server that loads each. */
public enum RdbVersion {
    REDIS_5(9),
    /** Adds functions, and the counters of streams. */
    REDIS_7_0(10),
    /** Adds when a consumer was last active. It is the last version that Redis and Valkey share. */
    REDIS_7_2(11),
    /** Adds the expiries of fields. Valkey does not load it. */
    REDIS_7_4(12),
    /** Adds the expiries of fields to version 11. The versions of Redis stay below it. */
    VALKEY_9(80);

    private final int number;

    RdbVersion(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    public boolean hasFunctions() {
        return this != REDIS_5;
    }

    public boolean hasFieldExpiries() {
        return this == REDIS_7_4 || this == VALKEY_9;
    }
}
