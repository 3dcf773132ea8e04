package io.dotkv.http.route;

import com.google.protobuf.ByteString;
import io.dotkv.http.codec.RequestTarget;
import io.netty.handler.codec.http.HttpHeaders;

/** A whole request, as a route reads it. */
public record ApiRequest(RequestTarget target, HttpHeaders headers, ByteString body) {}
