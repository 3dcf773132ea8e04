/** The proposer of strict keys, and the receipts of their transactions. */
@NullMarked
package io.dotkv.storage.strict;

import org.jspecify.annotations.NullMarked;
