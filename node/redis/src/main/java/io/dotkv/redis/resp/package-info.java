/**
 * RESP2 and RESP3 as bytes. {@link io.dotkv.redis.resp.RequestDecoder} makes requests of what a client sends, and
 * {@link io.dotkv.redis.resp.ReplyEncoder} writes replies.
 */
@NullMarked
package io.dotkv.redis.resp;

import org.jspecify.annotations.NullMarked;
