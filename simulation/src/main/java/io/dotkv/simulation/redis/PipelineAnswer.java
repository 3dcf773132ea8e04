package io.dotkv.simulation.redis;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The outcome of a pipeline. Only the last request of the pipeline may change anything.
 *
 * @param words the numbers, strings and nils of all replies; if any reply is an error, the texts of the errors
 */
public record PipelineAnswer(Ending ending, List<String> words) {

    public static final String NIL = "nil";
    public static final PipelineAnswer NONE = new PipelineAnswer(Ending.UNKNOWN, List.of("no answer"));

    public enum Ending {
        DONE,
        NOT_APPLIED,
        UNKNOWN
    }

    public static PipelineAnswer of(List<Reply> replies) {
        List<String> words = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        replies.forEach(reply -> flatten(reply, words, errors));
        if (errors.isEmpty()) {
            return new PipelineAnswer(Ending.DONE, words);
        }
        // A real client sees only the text of an error. So the cause is read from that text, not from the reply.
        boolean isRefused = replies.getLast() instanceof Reply.Failed last
                && Reply.Failed.decode(last.text()).cause() != Reply.Cause.UNKNOWN;
        return new PipelineAnswer(isRefused ? Ending.NOT_APPLIED : Ending.UNKNOWN, errors);
    }

    private static void flatten(Reply reply, List<String> words, List<String> errors) {
        switch (reply) {
            case Reply.Status _ -> {}
            case Reply.Failed(String text, var _) -> errors.add(text);
            case Reply.Int(long value) -> words.add(Long.toString(value));
            case Reply.Real(double value) ->
                words.add(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
            case Reply.Bulk(Bytes bytes) -> words.add(new String(bytes.array(), StandardCharsets.UTF_8));
            case Reply.Nil _ -> words.add(NIL);
            case Reply.Items(Reply.Shape _, List<Reply> items) -> items.forEach(item -> flatten(item, words, errors));
        }
    }

    public boolean isDone() {
        return ending == Ending.DONE;
    }

    List<String> values() {
        return words.stream().filter(word -> !word.equals(NIL)).toList();
    }
}
