package io.dotkv.storage.api.strict;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.types.ImpossibleChangeException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group of strict keys: the value of one CASPaxos register. All times count from the moment of this
 * state.
 *
 * @param version grows with every transaction and every expiry
 * @param entries the keys that have a value; never changed
 * @param receipts of recent transactions, oldest first
 * @param pagesMillis for how long {@linkplain ReceiptPages pages} hold further receipts; 0 if none do
 */
public record Group(long version, SortedMap<Bytes, Entry> entries, List<Receipt> receipts, long pagesMillis) {
    /** Each write stores and sends the whole group, so groups are small. */
    public static final int MAX_KEYS = 1024;

    /** Of all keys and values together. */
    public static final int MAX_BYTES = 2 << 20;

    /** Groups that are created in an epoch begin at so many versions times the epoch. */
    public static final long VERSIONS_OF_EPOCH = 1_000_000_000L;

    static final int MAX_RECEIPTS = 4096;

    /** The refusal of a full group. Coordinators recognise it by these words, which proposers of all releases use. */
    public static final String TOO_MANY_IDS = "the key has had " + MAX_RECEIPTS + " request ids within 90 s";

    /**
     * The value of a key.
     *
     * @param version of the group when the key was last changed
     * @param ttlMillis the time left; 0 if it does not expire
     */
    public record Entry(Bytes value, long version, long ttlMillis) {}

    /** A group without keys, whose next version is above this one. */
    public static Group empty(long version) {
        return new Group(version, Collections.emptySortedMap(), List.of(), 0);
    }

    public Optional<Entry> entry(Bytes key) {
        return Optional.ofNullable(entries.get(key));
    }

    /** The decimal number under the empty key, as a sequence has it; 0 if there is none. */
    public long number() {
        return entry(Bytes.EMPTY)
                .map(entry -> Longs.tryParse(new String(entry.value().array(), StandardCharsets.US_ASCII)))
                .orElse(0L);
    }

    public Optional<Receipt> receipt(TransactionId id) {
        for (Receipt receipt : receipts.reversed()) {
            if (receipt.id().hasClientOf(id) && receipt.id().sequence() == id.sequence()) {
                return Optional.of(receipt);
            }
        }
        return Optional.empty();
    }

    /** Whether there is nothing to remember but the version. */
    public boolean isEmpty() {
        return entries.isEmpty() && receipts.isEmpty() && !hasPages();
    }

    /** Whether some of its receipts are in pages. */
    public boolean hasPages() {
        return pagesMillis > 0;
    }

    /** Whether the pages have to be searched before a transaction with this id is applied. */
    public boolean mayHaveForgotten(TransactionId id) {
        return hasPages() && id.isSingle() && receipt(id).isEmpty();
    }

    /** The group with a receipt from one of its pages, so that {@link #apply} recognises the retry. */
    public Group recall(Receipt receipt) throws ImpossibleChangeException {
        List<Receipt> more = new ArrayList<>(receipts);
        requireRoom(more);
        more.add(receipt);
        return new Group(version + 1, entries, more, pagesMillis);
    }

    /** Whether a key has a time to live. */
    public boolean expires() {
        return !entries.isEmpty() && dueInMillis().isPresent();
    }

    /** When the first key expires. Without keys, when the last receipt goes. */
    OptionalLong dueInMillis() {
        if (entries.isEmpty()) {
            return OptionalLong.of(Math.max(pagesMillis, keepMillis(receipts)));
        }
        long first = 0;
        for (Entry entry : entries.values()) {
            if (entry.ttlMillis > 0 && (first == 0 || entry.ttlMillis < first)) {
                first = entry.ttlMillis;
            }
        }
        return first == 0 ? OptionalLong.empty() : OptionalLong.of(first);
    }

    private static long keepMillis(List<Receipt> receipts) {
        return receipts.stream()
                .mapToLong(receipt -> receipt.id().keepMillis())
                .max()
                .orElse(0);
    }

    /** The group when its keys and its receipts are older by so much. */
    public Group after(long keyMillis, long receiptMillis) {
        SortedMap<Bytes, Entry> left = new TreeMap<>();
        entries.forEach((key, entry) -> {
            if (entry.ttlMillis == 0 || entry.ttlMillis > keyMillis) {
                left.put(key, new Entry(entry.value, entry.version, Math.max(0, entry.ttlMillis - keyMillis)));
            }
        });
        List<Receipt> kept = new ArrayList<>(receipts.size());
        for (Receipt receipt : receipts) {
            if (receipt.id().keepMillis() > receiptMillis) {
                kept.add(receipt.after(receiptMillis));
            }
        }
        return new Group(
                left.size() < entries.size() ? version + 1 : version,
                left,
                kept,
                Math.max(0, pagesMillis - receiptMillis));
    }

    /**
     * The group after a transaction, with its receipt. A retry changes nothing. A transaction that is not applied gets
     * a receipt too: otherwise a delayed attempt could be applied after the client was told that it was not.
     *
     * @throws ImpossibleChangeException when the id cannot be used
     */
    public Group apply(Transaction transaction, TransactionId id) throws ImpossibleChangeException {
        Optional<Transaction.ReceiptMove> move = transaction.move();
        if (move.isPresent()) {
            return moved(move.get());
        }
        Optional<Receipt> known = receipt(id);
        if (known.isPresent() && known.get().fingerprint() != transaction.fingerprint()) {
            throw new ImpossibleChangeException("the request id was used for another change; use a new one");
        } else if (known.isPresent()) {
            return this;
        }
        List<Receipt> kept = receiptsBeside(id);
        SortedMap<Bytes, Entry> changed = new TreeMap<>(entries);
        List<Long> numbers = new ArrayList<>();
        Receipt.Status status = change(transaction, changed, numbers);
        boolean isApplied = status == Receipt.Status.APPLIED;
        kept.add(new Receipt(id, transaction.fingerprint(), status, version + 1, isApplied ? numbers : List.of()));
        return new Group(version + 1, isApplied ? changed : entries, kept, pagesMillis);
    }

    private Group moved(Transaction.ReceiptMove move) {
        return switch (move) {
            case Transaction.Archive archive ->
                receipts.isEmpty() ? new Group(version + 1, entries, archive.receipts(), pagesMillis) : this;
            case Transaction.Forget forget -> {
                List<Receipt> gone = receipts.stream().filter(forget::covers).toList();
                List<Receipt> kept =
                        receipts.stream().filter(each -> !forget.covers(each)).toList();
                yield gone.isEmpty()
                        ? this
                        : new Group(version + 1, entries, kept, Math.max(pagesMillis, keepMillis(gone)));
            }
        };
    }

    private List<Receipt> receiptsBeside(TransactionId id) throws ImpossibleChangeException {
        List<Receipt> kept = new ArrayList<>(receipts.size() + 1);
        for (Receipt receipt : receipts) {
            boolean isOwn = receipt.id().hasClientOf(id);
            if (isOwn && receipt.id().firstOpen() > id.sequence()) {
                throw new ImpossibleChangeException("a request id with the same name and a higher number was used "
                        + "since, and the result of this one is not known any more");
            }
            if (!isOwn || receipt.id().sequence() >= id.firstOpen()) {
                kept.add(receipt);
            }
        }
        requireRoom(kept);
        return kept;
    }

    private static void requireRoom(List<Receipt> receipts) throws ImpossibleChangeException {
        if (receipts.size() >= MAX_RECEIPTS) {
            throw new TooManyIdsException();
        }
    }

    private Receipt.Status change(Transaction transaction, SortedMap<Bytes, Entry> changed, List<Long> numbers) {
        if (!holds(transaction.conditions())) {
            return Receipt.Status.CONDITION_FAILED;
        }
        for (Transaction.Change change : transaction.changes()) {
            switch (change) {
                case Transaction.Put put ->
                    changed.compute(put.key(), (_, old) -> new Entry(put.value(), version + 1, ttlOf(put, old)));
                case Transaction.Delete delete -> changed.remove(delete.key());
                case Transaction.Expire expire ->
                    changed.computeIfPresent(
                            expire.key(), (key, entry) -> new Entry(entry.value, version + 1, expire.ttlMillis()));
                case Transaction.ReceiptMove _ -> {}
                case Transaction.Increment increment -> {
                    Receipt.Status status = add(increment, changed, numbers);
                    if (status != Receipt.Status.APPLIED) {
                        return status;
                    }
                }
            }
        }
        return changed.size() > MAX_KEYS || sizeBytes(changed) > MAX_BYTES
                ? Receipt.Status.GROUP_FULL
                : Receipt.Status.APPLIED;
    }

    private static long ttlOf(Transaction.Put put, @Nullable Entry old) {
        return put.ttlMillis() != Transaction.Put.KEEP_TTL ? put.ttlMillis() : old == null ? 0 : old.ttlMillis;
    }

    /** Whether all these conditions hold. */
    public boolean holds(List<Transaction.Condition> conditions) {
        for (Transaction.Condition condition : conditions) {
            Entry entry = entries.get(condition.key());
            boolean holds = switch (condition) {
                case Transaction.HasVersion has -> has.version() == (entry == null ? 0 : entry.version);
                case Transaction.HasValue has -> entry != null && entry.value.equals(has.value());
                case Transaction.Exists exists -> entry != null;
            };
            if (!holds) {
                return false;
            }
        }
        return true;
    }

    private Receipt.Status add(Transaction.Increment increment, SortedMap<Bytes, Entry> changed, List<Long> numbers) {
        Entry entry = changed.getOrDefault(increment.key(), new Entry(Bytes.utf8("0"), 0, increment.ttlMillis()));
        Long number = Longs.tryParse(new String(entry.value.array(), StandardCharsets.US_ASCII));
        if (number == null) {
            return Receipt.Status.NOT_A_NUMBER;
        }
        long sum = number + increment.amount();
        if (sum != LongMath.saturatedAdd(number, increment.amount())
                || sum < increment.min()
                || sum > increment.max()) {
            return Receipt.Status.OUT_OF_BOUNDS;
        }
        numbers.add(sum);
        changed.put(increment.key(), new Entry(Bytes.utf8(Long.toString(sum)), version + 1, entry.ttlMillis));
        return Receipt.Status.APPLIED;
    }

    static long sizeBytes(SortedMap<Bytes, Entry> entries) {
        long bytes = 0;
        for (Map.Entry<Bytes, Entry> each : entries.entrySet()) {
            bytes += each.getKey().length() + each.getValue().value.length();
        }
        return bytes;
    }
}
