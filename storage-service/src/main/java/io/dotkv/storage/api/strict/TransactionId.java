package io.dotkv.storage.api.strict;

import com.google.common.hash.Hashing;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a transaction for retries.
 *
 * <p>Source: Lee et al., <i>Implementing Linearizability at Large Scale and Low Latency</i> (RIFL), SOSP 2015.
 *
 * @param client a hash of the client's name
 * @param sequence counts the client's transactions
 * @param firstOpen the client waits for no transaction before this one: their receipts can go
 * @param keepMillis how long the receipt is kept at least
 * @param user a hash of the user's name; 0 if it is not known. Such an id stands for those of all users, so a retry is
 *     recognised when only one of its coordinators has named the user
 */
public record TransactionId(long client, long sequence, long firstOpen, long keepMillis, long user) {
    /** A retry can begin for a minute, and then take a third of this. */
    public static final long KEEP_MILLIS = 90_000;

    /** For reads, and for changes that can be repeated. */
    public static final TransactionId NONE = new TransactionId(0, 0, 0, 0);

    private static final Pattern COUNTED = Pattern.compile("(.*#)(\\d{1,18})");

    /** An id without a user. */
    public TransactionId(long client, long sequence, long firstOpen, long keepMillis) {
        this(client, sequence, firstOpen, keepMillis, 0);
    }

    /** The id for a client's text. The form {@code NAME#NUMBER} ends the requests of that name with lower numbers. */
    public static TransactionId of(String text) {
        Matcher counted = COUNTED.matcher(text);
        boolean isCounted = text.indexOf('#') >= 0 && counted.matches();
        long sequence = isCounted ? Long.parseLong(counted.group(2)) : 0;
        long client = Hashing.murmur3_128()
                .hashUnencodedChars(isCounted ? counted.group(1) : text)
                .asLong();
        return new TransactionId(client, sequence, sequence, KEEP_MILLIS);
    }

    /** The same id of this user; of none if the name is empty. */
    public TransactionId ofUser(String name) {
        long hash =
                name.isEmpty() ? 0 : Hashing.sha256().hashUnencodedChars(name).asLong() | 1;
        return new TransactionId(client, sequence, firstOpen, keepMillis, hash);
    }

    /** Whether it ends no other id, as a UUID. Only the receipts of such ids can leave their group. */
    public boolean isSingle() {
        return sequence == 0 && !equals(NONE);
    }

    boolean hasClientOf(TransactionId other) {
        return client == other.client && (user == other.user || user == 0 || other.user == 0);
    }

    TransactionId after(long millis) {
        return new TransactionId(client, sequence, firstOpen, keepMillis - millis, user);
    }
}
