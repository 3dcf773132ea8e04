/**
 * The calls about homes and latches in the form of format 7: as commands whose verbs begin with a dot. A storage of
 * that format gets all of them in this form. The calls that only a cluster with such a member makes have no other form.
 *
 * <p>Only {@code CallForm} and {@code CallDispatcher} use this package, and nothing needs it once
 * {@link io.dotkv.kernel.Feature#OLDEST_FORMAT} is 8.
 */
@NullMarked
package io.dotkv.storage.grpc.verbs;

import org.jspecify.annotations.NullMarked;
