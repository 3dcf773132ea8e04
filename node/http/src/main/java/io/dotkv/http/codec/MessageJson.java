package io.dotkv.http.codec;

import com.google.common.base.Ascii;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorInfo;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.server.http.HttpRoute;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads and writes messages in the JSON of proto3, within limits. Any thread. */
public final class MessageJson {

    /** Each takes some hundred bytes while a request is parsed. */
    static final int MAX_TOKENS = 100_000;

    private static final int MAX_DEPTH = 100;
    private static final int MAX_ANSWER_BYTES = 32 << 20;

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .alwaysPrintFieldsWithNoPresence()
            .usingTypeRegistry(TypeRegistry.newBuilder()
                    .add(ErrorInfo.getDescriptor())
                    .add(WriteOutcome.getDescriptor())
                    .build());

    private MessageJson() {}

    /** @throws Problem unless the body is empty, or JSON with the fields of the request */
    public static void parse(ByteString body, Message.Builder request) {
        if (!body.isValidUtf8()) {
            throw Problem.invalid("The body is not UTF-8. Give bytes in base64, as rawKey or rawValue.");
        }
        if (!body.isEmpty()) {
            String json = body.toStringUtf8();
            check(json);
            merge(json, request);
        }
    }

    static void merge(String json, Message.Builder request) {
        try {
            JsonFormat.parser().merge(json, request);
        } catch (InvalidProtocolBufferException e) {
            throw Problem.invalid(
                    "The request is no " + request.getDescriptorForType().getName() + ": " + summary(e) + ".");
        }
    }

    /** The parser of protobuf takes what is not JSON, drops repeated names, and turns half a character into "?". */
    private static void check(String json) {
        Deque<Set<String>> names = new ArrayDeque<>();
        try (JsonReader in = new JsonReader(new StringReader(json))) {
            in.setStrictness(Strictness.STRICT);
            in.setNestingLimit(MAX_DEPTH);
            for (int tokens = 0; in.peek() != JsonToken.END_DOCUMENT; tokens++) {
                if (tokens == MAX_TOKENS) {
                    throw new IOException("it has more than " + MAX_TOKENS + " names, values and brackets");
                }
                checkToken(in, names);
            }
        } catch (IOException e) {
            throw Problem.invalid("The body is not valid JSON: "
                    + summary(e).replaceFirst("^Use JsonReader.*? to accept ", "") + ".");
        }
    }

    private static void checkToken(JsonReader in, Deque<Set<String>> names) throws IOException {
        switch (in.peek()) {
            case BEGIN_OBJECT -> {
                in.beginObject();
                names.push(new HashSet<>());
            }
            case END_OBJECT -> {
                in.endObject();
                names.pop();
            }
            case BEGIN_ARRAY -> in.beginArray();
            case END_ARRAY -> in.endArray();
            case NAME -> {
                if (!names.element().add(in.nextName())) {
                    throw new IOException("the name at " + in.getPath() + " is given twice");
                }
            }
            case STRING -> {
                var _ = in.nextString();
            }
            case NUMBER, BOOLEAN, NULL, END_DOCUMENT -> in.skipValue();
        }
    }

    private static String summary(IOException e) {
        return Ascii.truncate(String.valueOf(e.getMessage()).lines().findFirst().orElse(""), 300, "...")
                .replaceFirst("\\.$", "");
    }

    /** A response with the message as its body. */
    public static FullHttpResponse response(HttpResponseStatus status, Message message) {
        return HttpRoute.response(status, HttpHeaderValues.APPLICATION_JSON, print(PRINTER, "", message, "\n"));
    }

    /** The message on one line, between two texts. */
    public static ByteBuf line(String before, Message message, String after) {
        return print(PRINTER.omittingInsignificantWhitespace(), before, message, after);
    }

    private static ByteBuf print(JsonFormat.Printer printer, String before, Message message, String after) {
        BoundedText text = new BoundedText();
        try {
            printer.appendTo(EscapedValues.shortened(message), text.append(before));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.append(after).bytes();
    }

    /** Text as UTF-8, in pieces. */
    private static final class BoundedText implements Appendable {

        private static final int PIECE_CHARS = 16 << 10;

        private final List<byte[]> pieces = new ArrayList<>(1);
        private final StringBuilder last = new StringBuilder(256);
        private long sizeBytes;

        @Override
        public BoundedText append(CharSequence text) {
            if (last.append(text).length() > PIECE_CHARS
                    && !Character.isHighSurrogate(last.charAt(last.length() - 1))) {
                cut();
            }
            return this;
        }

        @Override
        public BoundedText append(CharSequence text, int start, int end) {
            return append(text.subSequence(start, end));
        }

        @Override
        public BoundedText append(char one) {
            return append(String.valueOf(one));
        }

        private void cut() {
            pieces.add(last.toString().getBytes(StandardCharsets.UTF_8));
            last.setLength(0);
            sizeBytes += pieces.getLast().length;
            if (sizeBytes > MAX_ANSWER_BYTES) {
                throw new Problem(
                        HttpResponseStatus.CONFLICT,
                        "ANSWER_TOO_LARGE",
                        "The answer has more than " + (MAX_ANSWER_BYTES >> 20)
                                + " MiB as JSON. Ask for less, or use gRPC.");
            }
        }

        ByteBuf bytes() {
            cut();
            return Unpooled.wrappedBuffer(pieces.toArray(byte[][]::new));
        }
    }
}
