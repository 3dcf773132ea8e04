package io.dotkv.commands.rdb;

import io.dotkv.commands.Doubles;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads the elements of one value, in any of its encodings. One thread. */
final class RdbValueReader {

    private static final int PLAIN_NODE = 1;
    private static final int PACKED_NODE = 2;
    private static final String NEGATIVE_EXPIRY = "the expiry of a field is negative";

    private final RdbInput in;
    private final RdbType type;
    private final Consumer<Element> elements;

    /** @param elements gets each element when it is read, and none after a part that is skipped */
    RdbValueReader(RdbInput in, RdbType type, Consumer<Element> elements) {
        this.in = in;
        this.type = type;
        this.elements = elements;
    }

    /** @param token for the writer of a stream's entries */
    void read(long token) {
        switch (type) {
            case STRING -> add(element(in::string));
            case LIST, SET, HASH -> in.repeat(() -> add(element(in::string)));
            case ZSET ->
                in.repeat(() -> add(scored(in.string(), Double.longBitsToDouble(in.littleEndian(Long.BYTES)))));
            case ZSET_WITH_TEXT_SCORES -> in.repeat(() -> add(scored(in.string(), textScore())));
            case HASH_WITH_EXPIRIES -> in.repeat(() -> add(element(in::string).expiring(expiry())));
            case HASH_WITH_RELATIVE_EXPIRIES -> readRelativeExpiries();
            case HASH_LISTPACK_WITH_EXPIRIES -> readPackedExpiries();
            case HASH_ZIPMAP -> addAll(PackedStrings::zipmap);
            case SET_INTSET -> addAll(PackedStrings::intset);
            case LIST_ZIPLIST, ZSET_ZIPLIST, HASH_ZIPLIST -> addAll(PackedStrings::ziplist);
            case HASH_LISTPACK, ZSET_LISTPACK, SET_LISTPACK -> addAll(PackedStrings::listpack);
            case LIST_OF_ZIPLISTS -> in.repeat(() -> addAll(PackedStrings::ziplist));
            case LIST_OF_LISTPACKS -> in.repeat(this::readListNode);
            case STREAM,
                    STREAM_WITHOUT_COUNTS,
                    STREAM_WITHOUT_ACTIVE_TIMES,
                    STREAM_WITH_PRODUCERS,
                    STREAM_WITH_RELEASED_ENTRIES ->
                new RdbStreamReader(in, type, token, record -> add(StreamRecords.encode(record))).read();
        }
    }

    /** The earliest expiry comes first. Before each field stands 0 for no expiry, 1 for the earliest, and so on. */
    private void readRelativeExpiries() {
        long earliest = in.littleEndian(Long.BYTES);
        in.repeat(() -> {
            long distance = in.length();
            long millis = distance == 0 ? 0 : earliest + distance - 1;
            RdbInput.require(earliest >= 0 && distance >= 0 && millis >= 0, NEGATIVE_EXPIRY);
            add(element(in::string).expiring(distance == 0 ? 0 : Math.max(1, millis)));
        });
    }

    /** The earliest expiry comes first. After each field stands its own, or 0 for none. */
    private void readPackedExpiries() {
        in.raw(Long.BYTES);
        in.nested(packed -> {
            for (PackedStrings strings = PackedStrings.listpack(packed); strings.hasNext(); ) {
                Element field = element(strings::next);
                long millis = strings.nextInteger();
                RdbInput.require(millis >= 0, NEGATIVE_EXPIRY);
                add(field.expiring(millis));
            }
        });
    }

    private void readListNode() {
        long container = in.length();
        if (container == PLAIN_NODE) {
            add(element(in::string));
        } else {
            RdbInput.require(container == PACKED_NODE, "a part of the list has an unknown encoding");
            addAll(PackedStrings::listpack);
        }
    }

    private void addAll(Function<RdbInput, PackedStrings> structure) {
        in.nested(packed -> {
            for (PackedStrings strings = structure.apply(packed); strings.hasNext(); ) {
                add(element(strings::next));
            }
        });
    }

    private void add(Element element) {
        if (in.skippedBytes() == 0) {
            elements.accept(element);
        }
    }

    private Element element(Supplier<Bytes> strings) {
        return switch (type.kind) {
            case STRING, LIST -> Element.field(Bytes.EMPTY, strings.get());
            case SET -> Element.member(strings.get());
            case HASH -> Element.field(strings.get(), strings.get());
            case SORTED_SET ->
                scored(strings.get(), Doubles.asDouble(strings.get()).orElse(Double.NaN));
            case STREAM -> throw new IllegalStateException("a stream has a reader of its own");
        };
    }

    private static Element scored(Bytes name, double score) {
        RdbInput.require(!Double.isNaN(score), "a score is not a number");
        return Element.scored(name, score);
    }

    private double textScore() {
        int length = in.next();
        return switch (length) {
            case 253 -> Double.NaN;
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> Doubles.asDouble(in.raw(length)).orElse(Double.NaN);
        };
    }

    private long expiry() {
        long millis = in.littleEndian(Long.BYTES);
        RdbInput.require(millis >= DumpedValue.NO_EXPIRY, NEGATIVE_EXPIRY);
        return millis == DumpedValue.NO_EXPIRY ? 0 : Math.max(1, millis);
    }
}
