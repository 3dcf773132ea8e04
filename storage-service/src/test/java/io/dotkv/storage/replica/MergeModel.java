package io.dotkv.storage.replica;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one region knows of a key, as a history that forgets nothing. It states the rules for concurrent commands
 * without shares, cancels, marks or rows. A string is an element without a name.
 */
final class MergeModel {
    private final Set<Fact> facts = new HashSet<>();
    private final Set<Fact> removed = new HashSet<>();

    private enum Sort {
        VALUE,
        INCREMENT,
        EXPIRY
    }

    /**
     * @param millis when it was written, which no other fact shares
     * @param expiry what it sets, or what its writer saw
     * @param setMillis when that expiry was set, if the fact sets it; else 0
     */
    private record Fact(Sort sort, String element, long number, long millis, long expiry, long setMillis) {}

    void put(String element, long number, long millis) {
        long expiry = begin();
        long setMillis =
                present(Sort.VALUE, element).mapToLong(Fact::setMillis).max().orElse(0);
        removeAll(fact -> fact.sort != Sort.EXPIRY && fact.element.equals(element));
        facts.add(new Fact(Sort.VALUE, element, number, millis, expiry, setMillis));
    }

    void set(long number, long expiry, long millis) {
        delete();
        facts.add(new Fact(Sort.VALUE, "", number, millis, expiry, millis));
    }

    void add(String element, long amount, long millis) {
        facts.add(new Fact(Sort.INCREMENT, element, amount, millis, begin(), 0));
    }

    void remove(String element) {
        if (valueOf(element).isPresent()) {
            removeAll(fact -> fact.sort != Sort.EXPIRY && fact.element.equals(element));
            begin();
        }
    }

    void delete() {
        removeAll(_ -> true);
    }

    /** @param expiry 0 for never */
    void expire(long expiry, long millis) {
        if (exists() && (expiry != 0 || expiry() != 0)) {
            removeAll(fact -> fact.sort == Sort.EXPIRY);
            facts.add(new Fact(Sort.EXPIRY, "", 0, millis, expiry, millis));
        }
    }

    /** An absent key has no expiry. Returns the one that a write keeps. */
    private long begin() {
        if (!exists()) {
            delete();
        }
        return expiry();
    }

    private void removeAll(Predicate<Fact> isMeant) {
        facts.stream().filter(isMeant).forEach(removed::add);
    }

    void learn(MergeModel other) {
        facts.addAll(other.facts);
        removed.addAll(other.removed);
    }

    /** Rule 1: a removal takes exactly the facts that it has seen. Rule 3: a value stays away once it has lost. */
    private Stream<Fact> present() {
        return facts.stream()
                .filter(fact -> !removed.contains(fact))
                .filter(fact -> fact.sort != Sort.VALUE
                        || removed.stream()
                                .noneMatch(winner -> winner.sort == Sort.VALUE
                                        && winner.element.equals(fact.element)
                                        && winner.millis > fact.millis
                                        && !isReplacedByValue(winner)));
    }

    /** The value that has replaced it is the winner then, and the loser stays behind that one. */
    private boolean isReplacedByValue(Fact winner) {
        return facts.stream()
                .anyMatch(later -> later.sort == Sort.VALUE
                        && later.element.equals(winner.element)
                        && later.millis > winner.millis
                        && !removed.contains(later));
    }

    private Stream<Fact> present(Sort sort, String element) {
        return present().filter(fact -> fact.sort == sort && fact.element.equals(element));
    }

    boolean exists() {
        return present().anyMatch(fact -> fact.sort != Sort.EXPIRY);
    }

    OptionalLong valueOf(String element) {
        List<Fact> parts = new ArrayList<>(present(Sort.INCREMENT, element).toList());
        present(Sort.VALUE, element).max(Comparator.comparingLong(Fact::millis)).ifPresent(parts::add);
        return parts.stream().mapToLong(Fact::number).reduce(Long::sum);
    }

    /** Rule 2: the expiry that was set last, and without one the longest that a writer saw. 0 for never. */
    long expiry() {
        return present()
                .filter(_ -> exists())
                .max(Comparator.comparingLong(Fact::setMillis)
                        .thenComparingLong(fact -> fact.expiry == 0 ? Long.MAX_VALUE : fact.expiry))
                .map(Fact::expiry)
                .orElse(0L);
    }
}
