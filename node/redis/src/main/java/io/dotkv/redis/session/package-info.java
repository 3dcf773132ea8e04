/**
 * What a connection does with its requests. {@link io.dotkv.redis.session.Sessions} opens a {@link
 * io.dotkv.redis.session.Session} for each {@link io.dotkv.redis.session.ReplyChannel}. The session finds the {@link
 * io.dotkv.redis.session.CommandSpec} of a request in the {@link io.dotkv.redis.session.CommandTable}, and runs its
 * {@link io.dotkv.redis.session.Handler} when the requests before it have been answered.
 */
@NullMarked
package io.dotkv.redis.session;

import org.jspecify.annotations.NullMarked;
