package io.dotkv.commands.rdb;

/**
 * Explains a type or an opcode of an RDB file that DotKV does not know. Nothing says how long such an item is, so the
 * file cannot be read beyond it, although it may be whole.
 */
final class UnknownCodes {

    /** Types are numbered upwards from 0, and opcodes downwards from 255. Those of Dragonfly begin here. */
    private static final int FIRST_OPCODE = 200;

    /** That of Redis 8.8. */
    private static final int NEWEST_OF_REDIS = 14;

    private UnknownCodes() {}

    /** @param where such as "at byte 9" */
    static BadFileException refusal(int code, int version, String where) {
        return new BadFileException("has the " + (code < FIRST_OPCODE ? "type " : "opcode ") + code + " " + where
                + ", which DotKV cannot read. " + originOf(code, version)
                + ". Import from the server that has written the file");
    }

    private static String originOf(int code, int version) {
        int valkey = RdbVersion.VALKEY_9.number();
        if (version > NEWEST_OF_REDIS && version != valkey) {
            return "Its RDB version " + version + " is probably that of a "
                    + (version < valkey ? "Redis after 8.8" : "Valkey after 9.1");
        } else if (code == 6) {
            return "It is probably the value of a module in a release candidate of Redis 4.0";
        } else if (code == 246) {
            return "It is probably a function in a release candidate of Redis 7.0";
        } else if ((code == 22 || code == 23) && version == RdbVersion.REDIS_7_4.number()) {
            return "It is probably a hash with expiries in a release candidate of Redis 7.4";
        } else if ((code == 22 || (code >= 30 && code < 40) || (code >= FIRST_OPCODE && code <= 240))
                && version < RdbVersion.REDIS_7_4.number()) {
            return "It is probably an extension of Dragonfly";
        }
        return "It is probably an extension of a fork of Redis or of a hosted service, unless the byte was changed";
    }
}
