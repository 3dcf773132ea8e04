package io.dotkv.storage.collection;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The edits of several commands on one key, as a single edit. An edit <i>folds</i> into it only if no replica can tell
 * the difference, whatever it has written concurrently:
 *
 * <ul>
 *   <li>Changes of different elements fold, and so does a put that replaces a put.
 *   <li>Increments of a string or field add up, and stay an increment.
 *   <li>A push and its pop cancel, because no other replica knows that element. Any other removal leaves a mark with
 *       the time of the removed value, so that value has to be written first.
 * </ul>
 *
 * <p>One thread at a time.
 */
final class NetEdit {
    private static final int SMALL_DIGITS = 15;

    private final Kind kind;

    /** In the order of their last changes, because the record of a stream's writer must follow its entries. */
    private final LinkedHashMap<Bytes, Edit.Change> changes = new LinkedHashMap<>();

    private @Nullable Bytes string;
    private long amount;

    NetEdit(Kind kind) {
        this.kind = kind;
    }

    /** Whether an edit can be part of any net edit. All list elements that a net edit puts are fresh. */
    static boolean mayFold(Edit edit, CommandRunner.Attempt attempt) {
        Kind kind = edit.kind();
        if (kind == null || edit.clears() || edit.keepsExpiry() || edit.expiry().isPresent()) {
            return false;
        }
        return kind == Kind.STRING
                ? edit.amount().isPresent() && isSmall(edit.amount().getAsLong(), Objects.requireNonNull(edit.string()))
                : Iterables.all(
                        edit.elements().sequencedEntrySet(),
                        each -> mayFold(kind, each.getKey(), each.getValue(), attempt));
    }

    private static boolean mayFold(Kind kind, Bytes name, Edit.Change change, CommandRunner.Attempt attempt) {
        if (kind == Kind.STREAM && StreamRecords.OF_GROUPS.contains(name)) {
            return false;
        }
        return switch (change) {
            case Edit.Put _ when kind == Kind.LIST -> FreshElements.isFresh(name, attempt);
            case Edit.Put(Element element) -> kind != Kind.HASH || element.expiresMillis() == 0;
            case Edit.Add add ->
                kind == Kind.HASH
                        && isSmall(add.amount().longValue(), add.result().value());
            case Edit.Remove _ -> true;
            case Edit.AddDecimal _, Edit.Expire _ -> false;
        };
    }

    /** An increment near the limits of an integer can become a put, which merges differently. */
    private static boolean isSmall(long amount, Bytes result) {
        return amount == (int) amount && result.length() <= SMALL_DIGITS;
    }

    Kind kind() {
        return kind;
    }

    /** Whether an edit that {@linkplain #mayFold may fold} can follow those so far. */
    boolean takes(Edit edit) {

        return edit.kind() == kind
                && Iterables.all(
                        edit.elements().sequencedEntrySet(),
                        each -> follows(changes.get(each.getKey()), each.getValue()));
    }

    private boolean follows(Edit.@Nullable Change earlier, Edit.Change later) {
        return switch (earlier) {
            case null -> true;
            case Edit.Put _ -> later instanceof Edit.Put || (later instanceof Edit.Remove && kind == Kind.LIST);
            case Edit.Add _ -> later instanceof Edit.Add;
            default -> false;
        };
    }

    /** Folds an edit that it {@link #takes}. */
    void add(Edit edit) {
        string = edit.string();
        amount += edit.amount().orElse(0);
        edit.elements().forEach((name, later) -> {
            Edit.Change earlier = changes.remove(name);
            if (earlier instanceof Edit.Add first && later instanceof Edit.Add second) {
                changes.put(name, new Edit.Add(second.result(), first.amount().add(second.amount())));
            } else if (earlier == null || later instanceof Edit.Put) {
                changes.put(name, later);
            }
        });
    }

    Edit.@Nullable Change changeOf(Bytes name) {
        return changes.get(name);
    }

    /** The string after the increments; null for a collection. */
    @Nullable
    Bytes string() {
        return string;
    }

    Edit toEdit() {
        Edit edit = new Edit();
        if (string != null) {
            edit.addToString(amount, Argument.integer(string));
        }
        changes.forEach((name, change) -> edit.change(kind, name, change));
        return edit;
    }
}
