package io.dotkv.client.collections;

import io.dotkv.proto.collection.v1.ScanRequest;

/**
 * The part of a collection that is read. Bounds of scores apply first, then the direction, the offset and the limit.
 * Only sorted sets have scores, and only they, lists and streams have a direction and offsets. Immutable.
 *
 * <pre>{@code
 * ElementRange topTen = ElementRange.ALL.reversed().withLimit(10);
 * }</pre>
 */
public final class ElementRange {

    /** All elements, from the front or the lowest score. */
    public static final ElementRange ALL = new ElementRange(ScanRequest.getDefaultInstance());

    final ScanRequest template;

    private ElementRange(ScanRequest template) {
        this.template = template;
    }

    /** Scores from this one on. It replaces {@link #above}. */
    public ElementRange withMinScore(double score) {
        return new ElementRange(template.toBuilder().setMinScore(score).build());
    }

    /** Scores above this one. It replaces {@link #withMinScore}. */
    public ElementRange above(double score) {
        return new ElementRange(template.toBuilder().setAboveScore(score).build());
    }

    /** Scores up to this one. It replaces {@link #below}. */
    public ElementRange withMaxScore(double score) {
        return new ElementRange(template.toBuilder().setMaxScore(score).build());
    }

    /** Scores below this one. It replaces {@link #withMaxScore}. */
    public ElementRange below(double score) {
        return new ElementRange(template.toBuilder().setBelowScore(score).build());
    }

    /** The entries of a stream from this id on. */
    public ElementRange withMinId(String id) {
        return new ElementRange(template.toBuilder().setMinId(id).build());
    }

    /** The entries of a stream up to this id. An id without a sequence number includes its whole millisecond. */
    public ElementRange withMaxId(String id) {
        return new ElementRange(template.toBuilder().setMaxId(id).build());
    }

    /** From the back, or the highest score. */
    public ElementRange reversed() {
        return new ElementRange(template.toBuilder().setReverse(true).build());
    }

    /** Skips so many elements. Without bounds it is the first rank or index. */
    public ElementRange withOffset(long elements) {
        if (elements < 0) {
            throw new IllegalArgumentException("an offset is not negative; count from the end with reversed()");
        }
        return new ElementRange(template.toBuilder().setOffset(elements).build());
    }

    /** At most so many elements in all pages together. */
    public ElementRange withLimit(long elements) {
        if (elements < 1) {
            throw new IllegalArgumentException("a limit is at least 1, not " + elements);
        }
        return new ElementRange(template.toBuilder().setLimit(elements).build());
    }

    /** At most so many elements in a page, up to 10,000. Default: 1,000. */
    public ElementRange withPageSize(int elements) {
        return new ElementRange(template.toBuilder().setPageSize(elements).build());
    }

    /**
     * Continues after the page that had this {@linkplain io.dotkv.client.data.Page#nextToken token}, and was read with
     * the same range.
     */
    public ElementRange after(String token) {
        return new ElementRange(template.toBuilder().setPageToken(token).build());
    }
}
