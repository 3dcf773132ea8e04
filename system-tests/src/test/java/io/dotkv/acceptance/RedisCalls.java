package io.dotkv.acceptance;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.redis.Request;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;

/** Sends the requests of one history to Redis ports, from any number of threads. */
final class RedisCalls {

    private static final int SILENCE_MILLIS = 30_000;

    private final CommandHistory history;
    private final IntSupplier port;
    private final RandomSource random;
    private final Map<PipelineAnswer.Ending, Integer> counts = new EnumMap<>(PipelineAnswer.Ending.class);

    /** @param port gives the port for each call */
    RedisCalls(CommandHistory history, IntSupplier port, long seed) {
        this.history = history;
        this.port = port;
        this.random = new SeededRandom(seed);
    }

    /** Makes one call, and tells whether it was acknowledged. */
    boolean call() {
        Pipeline pipeline;
        synchronized (this) {
            pipeline = history.next(random);
        }
        PipelineAnswer answer = send(pipeline, port.getAsInt());
        synchronized (this) {
            pipeline.ended().accept(answer);
            counts.merge(answer.ending(), 1, Integer::sum);
        }
        return answer.isDone();
    }

    /** How the calls have ended. */
    synchronized Map<PipelineAnswer.Ending, Integer> counts() {
        return new EnumMap<>(counts);
    }

    /** Makes the last reads, and tells how a promise is broken, if one is. */
    synchronized Optional<String> violation() {
        for (Pipeline pipeline : history.lastReads()) {
            Calls.await(pipeline.lines() + " is answered", () -> {
                PipelineAnswer answer = send(pipeline, port.getAsInt());
                if (answer.isDone()) {
                    pipeline.ended().accept(answer);
                }
                return answer.isDone();
            });
        }
        return history.violation();
    }

    static PipelineAnswer send(Pipeline pipeline, int port) {
        StringBuilder sent = new StringBuilder();
        List<Request> requests = pipeline.requests();
        for (Request request : requests) {
            sent.append('*').append(request.words().size()).append("\r\n");
            request.words()
                    .forEach(word -> sent.append('$')
                            .append(word.length())
                            .append("\r\n")
                            .append(new String(word.array(), StandardCharsets.US_ASCII))
                            .append("\r\n"));
        }
        boolean isConnected = false;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            isConnected = true;
            socket.setSoTimeout(SILENCE_MILLIS);
            socket.setSoLinger(true, 0);
            socket.getOutputStream().write(sent.toString().getBytes(StandardCharsets.US_ASCII));
            return PipelineAnswer.of(
                    read(new DataInputStream(new BufferedInputStream(socket.getInputStream())), requests.size()));
        } catch (IOException e) {
            return isConnected
                    ? PipelineAnswer.NONE
                    : new PipelineAnswer(PipelineAnswer.Ending.NOT_APPLIED, List.of(e.toString()));
        }
    }

    private static List<Reply> read(DataInputStream in, int count) throws IOException {
        List<Reply> replies = new ArrayList<>();
        while (replies.size() < count) {
            byte type = in.readByte();
            String line = line(in);
            replies.add(
                    switch (type) {
                        case '+' -> new Reply.Status(line);
                        case '-' -> new Reply.Failed(line);
                        case ':' -> Reply.of(Long.parseLong(line));
                        case '$' -> line.equals("-1") ? Reply.NIL : Reply.of(Bytes.utf8(line(in)));
                        case '*' -> line.equals("-1") ? Reply.NIL_ARRAY : Reply.array(read(in, Integer.parseInt(line)));
                        default -> throw new AssertionError("no reply of RESP2: " + line);
                    });
        }
        return replies;
    }

    /** No value of a history has a line break. */
    private static String line(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
