package io.dotkv.commands.rdb;

/** Skips the values that DotKV has no type for, and names their types. */
final class ForeignValues {

    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private static final int MODULE = 7;
    private static final int ARRAY = 28;
    private static final int CRON = 64;

    private ForeignValues() {}

    /** Whether values of this type can be skipped. */
    static boolean isKnown(int code, int version) {
        return code == MODULE || code == CRON || (code == ARRAY && version < RdbVersion.VALKEY_9.number());
    }

    /** Skips a value of a {@linkplain #isKnown known} type, and returns the name of that type. */
    static String skip(int code, RdbInput in) {
        return code == ARRAY ? skipArray(in) : code == CRON ? skipCron(in) : skipModule(in);
    }

    /** A job of KeyDB: a script, its start, its interval, its keys and its arguments. */
    private static String skipCron(RdbInput in) {
        in.string();
        in.skip(2L * Long.BYTES);
        in.repeat(in::string);
        in.repeat(in::string);
        return "cron";
    }

    /** The id of a module's type is nine letters of six bits, and ten bits of a version. */
    static String skipModule(RdbInput in) {
        long id = in.length();
        StringBuilder name = new StringBuilder();
        for (int shift = Long.SIZE - 6; shift >= 10; shift -= 6) {
            name.append(LETTERS.charAt((int) (id >>> shift) & 0x3f));
        }
        skipFields(in);
        return name.toString();
    }

    /** Each field of a module has a tag: two for integers, two for floats, one for a string, and 0 for the end. */
    static void skipFields(RdbInput in) {
        for (long tag = in.length(); tag != 0; tag = in.length()) {
            switch (Math.clamp(tag, -1, 6)) {
                case 1, 2 -> in.length();
                case 3 -> in.skip(Float.BYTES);
                case 4 -> in.skip(Double.BYTES);
                case 5 -> in.string();
                default -> throw RdbInput.damaged("a field of a module has an unknown type");
            }
        }
    }

    /** An array of Redis 8.8: a count, perhaps the index of the next insert, and elements with an index and a tag. */
    private static String skipArray(RdbInput in) {
        long count = in.length();
        if (in.length() == 1) {
            in.length();
        }
        for (long left = count; left > 0; left--) {
            in.length();
            switch (Math.clamp(in.length(), -1, 4)) {
                case 0, 3 -> in.string();
                case 1, 2 -> in.skip(Long.BYTES);
                default -> throw RdbInput.damaged("an element of an array has an unknown type");
            }
        }
        return "array";
    }
}
