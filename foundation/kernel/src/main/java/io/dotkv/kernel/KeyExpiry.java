package io.dotkv.kernel;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives all leaves of a row that commands have written one expiry, that of the newest <i>setter</i>. A setter is a leaf
 * whose {@linkplain ExpiryRole role} sets the expiry, or that was renewed. The result depends on the leaves alone, so
 * replicas with equal rows agree.
 *
 * <p>The laws and their reasons: {@code docs/internals/decisions/0205-one-expiry-for-a-key.md}.
 */
public final class KeyExpiry {
    private static final Comparator<Leaf> BY_BIRTH_DESCENDING =
            Comparator.comparingLong(Leaf::bornMillis).reversed();
    private static final Comparator<Leaf> LAST_SET =
            Comparator.comparing(KeyExpiry::stampOf).thenComparing(BY_BIRTH_DESCENDING);
    private static final Comparator<Leaf> LAST_TO_END = Comparator.<Leaf>comparingLong(
                    leaf -> leaf.expiresMillis() == 0 ? Long.MAX_VALUE : leaf.expiresMillis())
            .thenComparing(BY_BIRTH_DESCENDING);

    private KeyExpiry() {}

    /** Whether all leaves that commands have written have the same expiry already. */
    public static boolean isUniform(List<Leaf> leaves) {
        long common = -1;
        for (int index = 0; index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            if (!leaf.role().isOwn()) {
                if (common != -1 && common != leaf.expiresMillis()) {
                    return false;
                }
                common = leaf.expiresMillis();
            }
        }
        return true;
    }

    /** The newest setter, if there is any. */
    public static @Nullable Leaf setterIn(List<Leaf> leaves) {
        Leaf newest = null;
        for (int index = 0; index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            boolean sets = leaf.role().sets()
                    || (leaf.renewal() != null && !leaf.role().isOwn());
            newest = sets && (newest == null || LAST_SET.compare(leaf, newest) > 0) ? leaf : newest;
        }
        return newest;
    }

    /** When, and by which event, the expiry of a setter was set. A changed string stands for the first one. */
    public static Renewal stampOf(Leaf setter) {
        boolean isChanged = setter.role().ageMillis() > 0 && !Marks.isExpiry(setter);
        return Objects.requireNonNullElseGet(
                setter.renewal(),
                () -> new Renewal(setter.dot(), isChanged ? HybridTime.ofMillis(setter.bornMillis()) : setter.time()));
    }

    /** The leaves with the expiries that count. If any changes, all lose their roles, so a second call changes none. */
    static List<Leaf> applied(List<Leaf> leaves) {
        if (isUniform(leaves)) {
            return leaves;
        }
        Leaf deciding = Objects.requireNonNullElseGet(
                setterIn(leaves),
                () -> leaves.stream()
                        .filter(leaf -> !leaf.role().isOwn())
                        .max(LAST_TO_END)
                        .orElseThrow());
        boolean goesOn = leaves.stream()
                .anyMatch(leaf -> !leaf.role().isOwn()
                        && leaf.expiresMillis() != deciding.expiresMillis()
                        && isOfLaterLife(leaf, deciding));
        return leaves.stream()
                .map(leaf -> follows(leaf, deciding, goesOn)
                        ? leaf.expiring(deciding.expiresMillis(), leaf.renewal())
                        : leaf)
                .map(leaf -> leaf.as(ExpiryRole.OWN))
                .toList();
    }

    /**
     * A leaf does not follow if it belongs to a later or an earlier life of the key.
     *
     * @param goesOn whether a writer that knew nothing of the expiry has added something after it. Then the expiry ends
     *     only the elements that its command has seen, which is all that a large collection can tell apart
     */
    private static boolean follows(Leaf leaf, Leaf deciding, boolean goesOn) {
        return !leaf.role().isOwn()
                && !isOfLaterLife(leaf, deciding)
                && !leaf.isExpiredAt(deciding.bornMillis())
                && (!goesOn || PlainLeaves.isOfString(leaf.path()));
    }

    /** A clock that is ahead can put a leaf behind the expiry, but not behind a setter that has seen it. */
    private static boolean isOfLaterLife(Leaf leaf, Leaf deciding) {
        return deciding.isExpiredAt(leaf.bornMillis())
                && leaf.bornMillis() > deciding.time().millis();
    }
}
