package io.dotkv.http.route;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dotkv.http.codec.MessageJson;
import io.dotkv.http.codec.Problem;
import io.dotkv.http.codec.QueryFields;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * One method and path of the API, and the rpc behind it.
 *
 * @param path ends with {@link #KEY} if the rest of a request's path is a key
 * @param parameters the fields of the rpc's request that the query may set
 * @param isRead whether it changes nothing, so that no outcome is unknown
 */
public record ApiRoute<Q extends Message, R extends Message>(
        HttpMethod method,
        String path,
        MethodDescriptor<Q, R> rpc,
        Format format,
        List<FieldDescriptor> parameters,
        boolean isRead,
        Mapping<Q, R> mapping) {

    public static final String KEY = "{key}";
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** Marks a retry. Older nodes ignore a header, but refuse a parameter or a field that they do not know. */
    public static final String RETRY = "Dotkv-Retry";

    /** All routes. A node serves those whose rpc it has. */
    public static List<ApiRoute<?, ?>> all() {
        return Stream.of(KeyRoutes.all(), StrictRoutes.all(), JsonRoutes.all())
                .flatMap(List::stream)
                .toList();
    }

    /** What the bodies are. */
    public enum Format {
        /** A value, as it is stored. */
        BYTES,
        /** The messages of the rpc. */
        JSON
    }

    /**
     * How requests and answers are translated. Both functions refuse with a {@link Problem}.
     *
     * @param request completes the message that the query, a JSON body and the request id have given
     */
    public record Mapping<Q, R>(
            BiFunction<ApiRequest, Q, Q> request, BiFunction<HttpHeaders, R, FullHttpResponse> response) {}

    /** A route for the bytes of one key. */
    static <Q extends Message, R extends Message> ApiRoute<Q, R> ofValue(
            HttpMethod method,
            String prefix,
            MethodDescriptor<Q, R> rpc,
            List<String> parameters,
            Mapping<Q, R> mapping) {
        Descriptor type = schemaOf(rpc).getInputType();
        return new ApiRoute<>(
                method,
                prefix + KEY,
                rpc,
                Format.BYTES,
                parameters.stream().map(type::findFieldByName).toList(),
                method.equals(HttpMethod.GET),
                mapping);
    }

    public static Descriptors.MethodDescriptor schemaOf(MethodDescriptor<?, ?> rpc) {
        return ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(rpc.getSchemaDescriptor()))
                .getMethodDescriptor();
    }

    public boolean hasBody() {
        return method.equals(HttpMethod.PUT) || method.equals(HttpMethod.POST);
    }

    /** Whether its answers are server-sent events. */
    public boolean streams() {
        return !rpc.getType().serverSendsOneMessage();
    }

    /** The request of the rpc, or a {@link Problem}. */
    @SuppressWarnings("unchecked") // A builder gives the type of its prototype.
    public Q decode(ApiRequest request) {
        Message.Builder message = Objects.requireNonNull(
                        ((MethodDescriptor.PrototypeMarshaller<Q>) rpc.getRequestMarshaller()).getMessagePrototype())
                .newBuilderForType();
        if (format == Format.JSON) {
            MessageJson.parse(request.body(), message);
        }
        if (!request.target().query().isEmpty()) {
            QueryFields.set(message, parameters, request.target());
        }
        String id = request.headers().get(IDEMPOTENCY_KEY);
        if (id != null && !isRead) {
            setRequestId(
                    message,
                    id.length() > 1 && id.startsWith("\"") && id.endsWith("\"")
                            ? id.substring(1, id.length() - 1)
                            : id);
        }
        String retry = request.headers().get(RETRY);
        if (retry != null && !isRead && QueryFields.isTrue("The header " + RETRY, retry)) {
            markRetry(message);
        }
        return mapping.request.apply(request, (Q) message.build());
    }

    private static void setRequestId(Message.Builder message, String id) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName("request_id");
        if (field == null) {
            throw Problem.invalid(
                    "This route takes no " + IDEMPOTENCY_KEY + ". In a batch, give each write a requestId.");
        }
        if (message.hasField(field) && !message.getField(field).equals(id)) {
            throw Problem.invalid("The " + IDEMPOTENCY_KEY + " and the requestId differ. Give one of them.");
        }
        message.setField(field, id);
    }

    /** A write of strict keys has no field for the mark, because it always finds its earlier attempts. */
    private static void markRetry(Message.Builder message) {
        FieldDescriptor id = message.getDescriptorForType().findFieldByName("request_id");
        if (id == null) {
            throw Problem.invalid("This route takes no " + RETRY + ". In a batch, set retry in each write.");
        }
        if (!message.hasField(id)) {
            throw Problem.invalid("The header " + RETRY + " needs the " + IDEMPOTENCY_KEY + " of the first attempt.");
        }
        FieldDescriptor mark = message.getDescriptorForType().findFieldByName("retry");
        if (mark != null) {
            message.setField(mark, true);
        }
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
