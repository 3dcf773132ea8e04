package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A random history of one sorted set and one list under a key, on three replicas. Deltas are lost, late and repeated,
 * and rows are handed over whole. Beside its row each replica has the events that it knows, and those that it knows to
 * have ended. The definitions use only these.
 */
final class ElementHistory {

    static final List<Kind> KINDS = List.of(Kind.SORTED_SET, Kind.LIST);

    private static final Key KEY = Key.of("ranking");
    private static final Comparator<Change> BY_TIME =
            Comparator.comparing(Change::time).thenComparing(Change::dot);

    final List<Replica> replicas = List.of(new Replica(1), new Replica(2), new Replica(3));
    final List<Change> changes = new ArrayList<>();
    final List<Row> deltas = new ArrayList<>();
    private final RandomSource random;
    private final ElementFault fault;
    private final List<Action> actions;

    /** What is done to an element. A clear is done to all of its kind. */
    enum Action {
        PUT,
        INCREMENT,
        REMOVE,
        CLEAR
    }

    /** @param amount of an increment */
    record Request(Action action, Kind kind, Element element, BigDecimal amount) {

        boolean touches(Request earlier) {
            return kind == earlier.kind
                    && (action == Action.CLEAR || element.name().equals(earlier.element.name()));
        }
    }

    /**
     * An event.
     *
     * @param share the sum of its actor's increments that were in force, with its own
     * @param ended the events of which it tells that they have ended
     */
    record Change(Request request, Dot dot, HybridTime time, BigDecimal share, BitSet ended) {}

    /** @param actions those that are drawn for the sorted set. The list has them too, with a push for an increment */
    ElementHistory(RandomSource random, ElementFault fault, Action... actions) {
        this.random = random;
        this.fault = fault;
        this.actions = List.of(actions);
    }

    /** One thing happens to a replica, which it returns. */
    Replica step() {
        Replica replica = any(replicas);
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3, 4, 5 -> replica.perform(draw(replica));
            case 6 ->
                replica.next =
                        new Dot(new Actor(replica.node, replica.next.actor().boot() + 1), 1);
            case 7 -> replica.takeRow(any(replicas));
            default -> {
                if (!deltas.isEmpty()) {
                    replica.take(random.nextInt(2) == 0 ? deltas.size() - 1 : random.nextInt(deltas.size()));
                }
            }
        }
        return replica;
    }

    /** Every replica takes every delta, each in an order of its own. */
    void deliverAll() {
        for (Replica replica : replicas) {
            List<Integer> rest =
                    new ArrayList<>(IntStream.range(0, deltas.size()).boxed().toList());
            while (!rest.isEmpty()) {
                replica.take(rest.remove(/* index */ random.nextInt(rest.size())));
            }
        }
    }

    private Request draw(Replica replica) {
        Action action = any(actions);
        Bytes unique = Bytes.utf8("item " + changes.size());
        if (random.nextInt(2) == 0) {
            Element scored = Element.scored(Bytes.utf8(any(List.of("fig", "pear"))), random.nextInt(5) - 2);
            return new Request(action, Kind.SORTED_SET, scored, new BigDecimal((random.nextInt(20) - 5) / 10.0));
        }
        List<Element> list = replica.shown(Kind.LIST);
        if (action == Action.INCREMENT || list.isEmpty()) {
            Bytes position = Bytes.utf8("at " + list.size());
            return new Request(Action.PUT, Kind.LIST, new Element(unique, position, unique), BigDecimal.ZERO);
        }
        Element present = any(list);
        return new Request(action, Kind.LIST, new Element(present.name(), present.rank(), unique), BigDecimal.ZERO);
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    /** The newest put of an element, plus all shares of its score. */
    private static Element defined(List<Change> inForce) {
        Request any = inForce.getFirst().request;
        Optional<Element> put = inForce.stream()
                .filter(change -> change.request.action == Action.PUT)
                .max(BY_TIME)
                .map(change -> change.request.element);
        if (any.kind == Kind.LIST) {
            return put.orElseThrow();
        }
        BigDecimal base = new BigDecimal(put.map(Element::score).orElse(0.0));
        return Element.scored(
                any.element.name(),
                inForce.stream()
                        .map(Change::share)
                        .reduce(base, BigDecimal::add)
                        .doubleValue());
    }

    /** A row with its whole context. */
    final class Replica {

        private final int node;
        private final BitSet known = new BitSet();
        private final BitSet over = new BitSet();
        private Dot next;
        Row row = Row.EMPTY;

        Replica(int node) {
            this.node = node;
            this.next = new Dot(new Actor(node, 1), 1);
        }

        /** The elements as the code reads them, in order. */
        List<Element> shown(Kind kind) {
            return ElementLeaves.byName(kind, row.leaves()).values().stream()
                    .map(leaves -> ElementLeaves.element(kind, leaves))
                    .sorted(Comparator.comparing(Element::order))
                    .toList();
        }

        /** The elements by the definition, in order. */
        List<Element> defined(Kind kind) {
            return known.stream()
                    .filter(number -> !over.get(number))
                    .mapToObj(changes::get)
                    .filter(change -> change.request.kind == kind)
                    .filter(change -> change.request.action == Action.PUT || change.request.action == Action.INCREMENT)
                    .collect(Collectors.groupingBy(change -> change.request.element.name()))
                    .values()
                    .stream()
                    .map(ElementHistory::defined)
                    .sorted(Comparator.comparing(Element::order))
                    .toList();
        }

        private void perform(Request request) {
            // Clocks differ: a later change can have an earlier time.
            HybridTime time = HybridTime.ofMillis(10L + changes.size() + random.nextInt(4));
            try {
                Delta delta =
                        editOf(fault.of(request)).draft(KEY, row, next, time, 1).delta(row.context());
                deltas.add(new Row(delta.leaves(), fault.contextOf(delta, request, row)));
            } catch (ImpossibleChangeException e) {
                throw new AssertionError(e);
            }
            changes.add(record(request, time));
            next = new Dot(next.actor(), next.counter() + 1);
            take(changes.size() - 1);
        }

        private static RowEdit editOf(Request request) {
            RowEdit edit = new RowEdit();
            Kind kind = request.kind;
            switch (request.action) {
                case PUT -> edit.put(kind, request.element, 0);
                case INCREMENT -> edit.add(kind, new Edit.Add(request.element, request.amount), 0);
                case REMOVE -> edit.remove(Place.at(ElementLeaves.pathOf(kind, request.element.name()))::holds);
                case CLEAR -> edit.remove(leaf -> ElementLeaves.kindOf(leaf) == kind);
            }
            return edit;
        }

        /** An increment ends its actor's share. Anything else ends what its replica knows of the element. */
        private Change record(Request request, HybridTime time) {
            boolean isIncrement = request.action == Action.INCREMENT;
            boolean tellsAll = request.kind == Kind.SORTED_SET || request.action != Action.PUT;
            BigDecimal share = isIncrement ? request.amount : BigDecimal.ZERO;
            BitSet ended = new BitSet();
            for (int number = 0; number < changes.size(); number++) {
                Change earlier = changes.get(number);
                boolean isOwn = earlier.dot.actor().equals(next.actor());
                if (over.get(number)) {
                    ended.set(number, isIncrement ? isOwn : tellsAll);
                } else if (known.get(number) && request.touches(earlier.request)) {
                    boolean isShare = isOwn && earlier.request.action == Action.INCREMENT;
                    ended.set(number, !isIncrement || isShare);
                    share = isIncrement && isShare ? share.add(earlier.share) : share;
                }
            }
            return new Change(request, next, time, share, ended);
        }

        private void take(int number) {
            row = row.join(deltas.get(number));
            known.set(number);
            over.or(changes.get(number).ended);
        }

        private void takeRow(Replica other) {
            row = row.join(other.row);
            known.or(other.known);
            over.or(other.over);
        }
    }
}
