/**
 * The transport. It is no part of the API, and changes without notice.
 *
 * <p>A feature describes a {@link io.dotkv.client.internal.Call} and gives it to its {@link
 * io.dotkv.client.internal.Caller}. {@code Admission} finds room for it. {@code RunningCall} makes the attempts that
 * {@code Attempts} decides on by a {@code RetryPolicy}, at the nodes that {@code Discovery} puts first, through {@code
 * Pipelines} or as a {@code UnaryAttempt}. A failed attempt is a {@code CallFailed}; the last one becomes the user's
 * exception.
 */
@NullMarked
package io.dotkv.client.internal;

import org.jspecify.annotations.NullMarked;
