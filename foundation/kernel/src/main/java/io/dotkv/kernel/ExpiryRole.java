package io.dotkv.kernel;

/**
 * The part that a leaf has in the {@linkplain KeyExpiry expiry of its key}. It never changes.
 *
 * @param code 0 for {@link #OWN}. Otherwise twice the {@linkplain #ageMillis age}, plus 1 if the leaf keeps the expiry
 *     of its key, or plus 2 if it sets it
 */
public record ExpiryRole(long code) {
    /** The leaf has an expiry of its own. No command has written it. */
    public static final ExpiryRole OWN = new ExpiryRole(0);

    /** The leaf ends with its key. Its own expiry is a copy of the one that its writer saw. */
    public static final ExpiryRole KEEPS = new ExpiryRole(1);

    /** The expiry of the leaf is that of its key, unless a newer one was set. */
    public static final ExpiryRole SETS = new ExpiryRole(2);

    private static final long CODE_BITS = (1L << 50) - 1;

    public ExpiryRole {
        code &= CODE_BITS;
    }

    public static ExpiryRole of(long code) {
        return code == 0 ? OWN : code == 1 ? KEEPS : code == 2 ? SETS : new ExpiryRole(code);
    }

    /** The same for a leaf that continues something older. */
    public ExpiryRole aged(long millis) {
        return isOwn() ? this : of((sets() ? 2 : 1) + 2 * Math.max(0, millis));
    }

    public boolean isOwn() {
        return code == 0;
    }

    public boolean sets() {
        return code != 0 && code % 2 == 0;
    }

    /** How old the string or key was that the leaf continues; 0 if it continues none. */
    public long ageMillis() {
        return code == 0 ? 0 : (code - 1) / 2;
    }
}
