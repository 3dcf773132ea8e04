package io.dotkv.replication.api;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Takes the answers of a stream, one at a time.
 *
 * @param space holds the memory of an answer until the client has it
 * @param send completes with true when the next answer may follow, and with false when the client is gone
 */
public record AnswerSink<T>(AnswerSpace space, Function<T, CompletionStage<Boolean>> send) {}
