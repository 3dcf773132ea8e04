package io.dotkv.http;

import com.google.protobuf.Message;
import io.dotkv.http.codec.Problem;
import io.dotkv.http.codec.QueryFields;
import io.dotkv.http.codec.RequestTarget;
import io.dotkv.http.route.ApiRequest;
import io.dotkv.http.route.ApiRoute;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.server.GuardedMethods;
import io.dotkv.server.connection.CallRoom;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.server.http.HttpExchange;
import io.dotkv.server.limits.IncomingRequests;
import io.dotkv.server.limits.NoRoom;
import io.dotkv.wire.ErrorStatus;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request as a call of its rpc. To the guard and the service it is a gRPC call: it begins with the headers, so
 * a caller is authenticated before its body is read, and it ends when the socket has taken the answer.
 *
 * <p>Threading: the methods of a {@link ServerCall} on any thread, the rest on the loop of the exchange.
 */
final class HttpCall<Q extends Message, R extends Message> extends ServerCall<Q, R> implements HttpExchange.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(HttpCall.class);
    private static final List<Metadata.Key<String>> PASSED_HEADERS = Stream.of(
                    "authorization", "traceparent", "tracestate")
            .map(name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
            .toList();

    private final HttpExchange exchange;
    private final ApiRoute<Q, R> route;
    private final RequestBody body;
    private final GuardedMethods methods;
    private final RequestTarget target;
    private final Metadata headers = new Metadata();
    private final ServerStreamTracer incoming;
    private final Context.CancellableContext context;
    private final ByteBudget.Share unsent;
    private final CallRoom room;
    private final @Nullable EventStream events;
    private ServerCall.Listener<Q> handler = new ServerCall.Listener<>() {};
    private volatile @Nullable R answer;
    private volatile boolean isClosed;
    private volatile boolean isCancelled;
    private boolean hasRequest;
    private boolean isAnswered;
    private boolean hasEnded;

    /** @throws Problem if the query cannot be decoded */
    HttpCall(HttpExchange exchange, ApiRoute<Q, R> route, RequestBody body, GuardedMethods methods) {
        this.exchange = exchange;
        this.route = route;
        this.body = body;
        this.methods = methods;
        this.target = RequestTarget.parse(exchange.request().uri());
        this.incoming = methods.incoming().newServerStreamTracer(route.rpc().getFullMethodName(), headers);
        this.unsent = methods.unsent().new Share();
        this.room = new CallRoom(exchange.connection(), methods.requests());
        this.events = route.streams()
                ? new EventStream(exchange, methods.unsent(), () -> tell(handler::onReady), this::refuse)
                : null;
        Context counted = incoming.filterContext(Context.ROOT);
        this.context = QueryFields.timeout(target)
                .map(time -> counted.withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS, exchange.loop()))
                .orElseGet(counted::withCancellation);
    }

    @SuppressWarnings("unchecked") // A name determines the types of the messages.
    void start() {
        for (Metadata.Key<String> header : PASSED_HEADERS) {
            exchange.request().headers().getAll(header.name()).forEach(value -> headers.put(header, value));
        }
        exchange.listen(this);
        if (context.getDeadline() != null) {
            context.addListener(this::onDeadline, exchange.loop());
        }
        var method = (ServerMethodDefinition<Q, R>)
                Objects.requireNonNull(methods.byName().get(route.rpc().getFullMethodName()));
        proceed(() -> {
            IncomingRequests.onNoRoom(() -> refuse(NoRoom.forRequest()));
            handler = method.getServerCallHandler().startCall(this, headers);
        });
        proceed(() -> {
            body.checkHeaders();
            admitBody(HttpUtil.getContentLength(exchange.request(), 0L));
        });
    }

    private void admitBody(long length) {
        if (length <= ClientMemory.FREE_MESSAGE_BYTES
                || events != null
                || !exchange.connection().isTrusted()) {
            exchange.acceptBody();
            return;
        }
        exchange.pauseBody();
        room.reserve(
                length,
                () -> proceed(() -> {
                    if (!hasRequest) {
                        room.awaitClient(0);
                    }
                    exchange.acceptBody();
                }));
    }

    private void onDeadline(Context ended) {
        if (!(ended.cancellationCause() instanceof TimeoutException) || hasEnded) {
            return;
        }
        if (isAnswered) {
            // The guard no longer counts the answer.
            exchange.abort();
        } else {
            refuse(StatusProto.toStatusRuntimeException(ErrorStatus.of(
                            com.google.rpc.Code.DEADLINE_EXCEEDED, "DEADLINE", "The timeout of the request has passed.")
                    .build()));
        }
    }

    @Override
    public void onBody(ByteBuf piece) {
        proceed(() -> {
            room.received(false);
            body.add(piece);
            incoming.inboundWireSize(piece.readableBytes());
        });
    }

    /* In a task of its own, so that a request which has waited in the socket of a client that is gone never begins. */
    @Override
    public void onBodyEnd() {
        exchange.loop()
                .execute(() -> proceed(() -> {
                    Q request = route.decode(
                            new ApiRequest(target, exchange.request().headers(), body.take()));
                    incoming.inboundMessageRead(0, 0, 0);
                    hasRequest = true;
                    room.received(true);
                    handler.onMessage(request);
                    handler.onHalfClose();
                }));
    }

    @Override
    public void onInputClosed() {
        if (!isClosed && !isAnswered) {
            isCancelled = true;
            exchange.abort();
        }
    }

    @Override
    public void onEnd(boolean isSent) {
        isAnswered = true;
        hasEnded = true;
        isCancelled |= !isSent;
        unsent.release();
        room.release();
        incoming.streamClosed(Status.OK);
        tell(isCancelled ? handler::onCancel : handler::onComplete);
        context.cancel(null);
    }

    /** Takes the next step with the request, unless the call has ended. */
    private void proceed(Runnable step) {
        if (!isClosed && !isCancelled) {
            tell(step);
        }
    }

    private void tell(Runnable news) {
        try {
            context.run(news);
        } catch (Problem problem) {
            refuse(problem);
        } catch (RuntimeException e) {
            LOG.error("{} failed with an internal error.", route, e);
            refuse(Status.INTERNAL
                    .withDescription("Internal error of this node. See its log.")
                    .asRuntimeException());
        }
    }

    private void refuse(StatusRuntimeException failure) {
        refuse(problemOf(failure.getStatus(), failure.getTrailers()));
    }

    private Problem problemOf(Status status, @Nullable Metadata trailers) {
        return Problem.of(status, trailers, hasRequest && !route.isRead());
    }

    /** To the handler, the call is cancelled. */
    private void refuse(Problem problem) {
        if (!isAnswered) {
            isCancelled = true;
            answer(problem);
        }
    }

    private void answer(Problem problem) {
        isAnswered = true;
        var _ = body.take();
        if (events != null && events.hasBegun()) {
            events.end("problem", problem.json());
        } else {
            HttpApi.respond(exchange, problem.response());
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        isClosed = true;
        exchange.loop().execute(() -> tell(() -> finish(status, trailers)));
    }

    private void finish(Status status, Metadata trailers) {
        if (isAnswered) {
            return;
        }
        if (!status.isOk()) {
            answer(problemOf(status, trailers));
        } else if (events != null) {
            isAnswered = true;
            events.end("end", "{}");
        } else {
            answerWith(Objects.requireNonNull(answer));
        }
    }

    private void answerWith(R message) {
        answer = null;
        FullHttpResponse response;
        try {
            response = route.mapping().response().apply(exchange.request().headers(), message);
        } catch (Problem problem) {
            answer(problem);
            return;
        }
        int sizeBytes = response.content().readableBytes();
        if (!route.isRead()) {
            // What was done is always told.
            unsent.add(sizeBytes);
        } else if (!unsent.grow(sizeBytes)) {
            refuse(NoRoom.forAnswerOf(route.rpc().getFullMethodName()));
            return;
        }
        isAnswered = true;
        HttpApi.respond(exchange, response);
    }

    @Override
    public void sendMessage(R message) {
        if (events == null) {
            answer = message;
        } else if (!isCancelled) {
            events.send(message);
        }
    }

    @Override
    public boolean isReady() {
        return !isClosed && !isCancelled && (events == null || events.isReady());
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public Attributes getAttributes() {
        return Attributes.newBuilder()
                .set(OpenConnection.KEY, exchange.connection())
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, exchange.connection().from())
                .build();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return route.rpc();
    }

    @Override
    public void request(int messages) {
        // The one request is delivered when it is whole.
    }

    @Override
    public void sendHeaders(Metadata unused) {
        // They tell gRPC clients where to send their calls.
    }
}
