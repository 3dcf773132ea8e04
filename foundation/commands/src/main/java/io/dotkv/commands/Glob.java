package io.dotkv.commands;

import io.dotkv.kernel.Bytes;

/**
 * The patterns of Redis: {@code *}, {@code ?}, classes such as {@code [a-c]} and {@code [^a]}, and {@code \} before a
 * byte that stands for itself. Every pattern is valid.
 */
public final class Glob {

    private static final int NO_MATCH = -1;

    private Glob() {}

    /** It goes back only to the last star, so it takes at most as many steps as the product of both lengths. */
    public static boolean matches(Bytes pattern, Bytes text) {
        byte[] glob = pattern.array();
        byte[] bytes = text.array();
        int at = 0;
        int read = 0;
        int afterStar = NO_MATCH;
        int readAtStar = 0;
        while (read < bytes.length) {
            if (at < glob.length && glob[at] == '*') {
                afterStar = ++at;
                readAtStar = read;
                if (at == glob.length) {
                    return true;
                }
                continue;
            }
            at = at < glob.length ? after(glob, at, bytes[read++]) : NO_MATCH;
            if (at == NO_MATCH) {
                if (afterStar == NO_MATCH) {
                    return false;
                }
                at = afterStar;
                read = ++readAtStar;
            }
        }
        while (at < glob.length && glob[at] == '*') {
            at++;
        }
        return at == glob.length;
    }

    /** Where the pattern goes on, if its part at an index matches a byte. */
    private static int after(byte[] glob, int at, byte read) {
        if (glob[at] == '[') {
            return afterClass(glob, at + 1, read);
        }
        int literal = glob[at] == '\\' && at + 1 < glob.length ? at + 1 : at;
        return glob[at] == '?' || glob[literal] == read ? literal + 1 : NO_MATCH;
    }

    private static int afterClass(byte[] glob, int start, byte read) {
        boolean isNegated = start < glob.length && glob[start] == '^';
        boolean isIn = false;
        int at = isNegated ? start + 1 : start;
        while (at < glob.length && glob[at] != ']') {
            if (glob[at] == '\\' && at + 1 < glob.length) {
                isIn |= glob[at + 1] == read;
                at += 2;
            } else if (at + 2 < glob.length && glob[at + 1] == '-') {
                isIn |= Byte.compareUnsigned(glob[at], read) * Byte.compareUnsigned(glob[at + 2], read) <= 0;
                at += 3;
            } else {
                isIn |= glob[at++] == read;
            }
        }
        return isIn == isNegated ? NO_MATCH : Math.min(at + 1, glob.length);
    }
}
