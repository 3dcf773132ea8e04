/**
 * The Java client of DotKV. Start at {@link io.dotkv.client.DotKv}.
 *
 * <p>Each feature has a package with a blocking and an asynchronous class. {@code call} has what all calls share, and
 * {@code data} the codecs of keys and values. {@code internal} is no part of the API, and changes without notice.
 * Records that calls return can get further components: read them by their accessors, and do not construct them.
 */
@NullMarked
package io.dotkv.client;

import org.jspecify.annotations.NullMarked;
