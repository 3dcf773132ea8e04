/**
 * Code that the gRPC adapters of all layers share. Client side: {@link io.dotkv.wire.UnaryReply} for one call,
 * {@link io.dotkv.wire.ReconnectingStream} for a subscription, {@link io.dotkv.wire.ConnectBackoff}. Server side:
 * {@link io.dotkv.wire.BoundedCalls} for unary rpcs and streams with limits, {@link io.dotkv.wire.LatestValueStream}.
 * Both: {@link io.dotkv.wire.SerialTask}, {@link io.dotkv.wire.AlgebraCodec}, {@link io.dotkv.wire.ErrorStatus},
 * {@link io.dotkv.wire.ContentCodec}, {@link io.dotkv.wire.ReplyCodec}. {@link io.dotkv.wire.identity} makes sure that
 * a call reaches the right node.
 */
@NullMarked
package io.dotkv.wire;

import org.jspecify.annotations.NullMarked;
