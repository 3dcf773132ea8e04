package io.dotkv.storage.replica;

/** A broken rule of strings in pages, with the law that it breaks. */
enum BitFault {
    NONE(""),
    /** The newest string wins. */
    THE_WHOLE_STRING_IS_WRITTEN(BitModel.BITS_STAY),
    /** The newest page wins. */
    BITS_ARE_WRITTEN_AS_BYTES(BitModel.BITS_STAY);

    final String brokenLaw;

    BitFault(String brokenLaw) {
        this.brokenLaw = brokenLaw;
    }
}
