package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** {@code LCS}: the longest common subsequence of two strings, by a table of the lengths for all pairs of prefixes. */
final class CommonSubsequence {

    private static final long MAX_CELLS = 4 << 20;

    private boolean wantsLength;
    private boolean wantsPlaces;
    private boolean wantsMatchLengths;
    private long leastMatch;

    /** A run of bytes that both strings have, with its start in the first string and in the second. */
    private record Match(int first, int second, int length) {}

    private CommonSubsequence() {}

    static void addTo(CommandTable table) {
        KeyPositions two = KeyPositions.range(1, 2, 1);
        Handler.OnKeys handler =
                (_, request, keyspace) -> keyspace.run(EachKeyCommands.each(Verbs.GET, two.in(request)))
                        .thenApply(both -> new CommonSubsequence()
                                .run(stringOf(both.getFirst()), stringOf(both.getLast()), request));
        table.add(CommandSpec.program("lcs", -3, two, handler, CommandSpec.Flag.READONLY));
    }

    private static byte[] stringOf(Reply reply) {
        CommandException.unless(
                !Errors.hasCode(reply, CommandException.WRONG_TYPE),
                "ERR The specified keys must contain string values");
        return Errors.orThrow(reply) instanceof Reply.Bulk(Bytes bytes) ? bytes.array() : new byte[0];
    }

    private Reply run(byte[] first, byte[] second, Request request) {
        for (Iterator<Bytes> rest = request.after(2).iterator(); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "len" -> wantsLength = true;
                case "idx" -> wantsPlaces = true;
                case "withmatchlen" -> wantsMatchLengths = true;
                case "minmatchlen" -> leastMatch = Argument.integer(Argument.next(rest));
                default -> throw CommandException.syntax();
            }
        }
        CommandException.unless(
                !wantsLength || !wantsPlaces, "ERR If you want both the length and indexes, please just use IDX.");
        CommandException.unless(
                (first.length + 1L) * (second.length + 1L) <= MAX_CELLS,
                "ERR Insufficient memory, the product of both lengths exceeds " + MAX_CELLS);
        List<Match> matches = matchesOf(first, second);
        ByteBuffer common =
                ByteBuffer.allocate(matches.stream().mapToInt(Match::length).sum());
        matches.reversed().forEach(match -> common.put(first, match.first(), match.length()));
        if (!wantsPlaces) {
            return wantsLength ? Reply.of(common.capacity()) : Reply.of(Bytes.wrap(common.array()));
        }
        Reply places = Reply.array(matches.stream()
                .filter(match -> match.length() >= leastMatch)
                .map(this::replyOf)
                .toList());
        return new Reply.Items(
                Reply.Shape.MAP,
                List.of(Reply.text("matches"), places, Reply.text("len"), Reply.of(common.capacity())));
    }

    /** The matches that form the longest common subsequence, from the end of the strings to their start. */
    private static List<Match> matchesOf(byte[] first, byte[] second) {
        int width = second.length + 1;
        short[] lengths = new short[(first.length + 1) * width];
        for (int row = 1; row <= first.length; row++) {
            for (int column = 1, at = row * width + 1; column < width; column++, at++) {
                lengths[at] = (short)
                        (first[row - 1] == second[column - 1]
                                ? lengths[at - width - 1] + 1
                                : Math.max(lengths[at - width], lengths[at - 1]));
            }
        }
        List<Match> matches = new ArrayList<>();
        for (int row = first.length, column = second.length; row > 0 && column > 0; ) {
            int length = 0;
            for (; row > 0 && column > 0 && first[row - 1] == second[column - 1]; row--, column--) {
                length++;
            }
            if (length > 0) {
                matches.add(new Match(row, column, length));
            } else if (lengths[(row - 1) * width + column] > lengths[row * width + column - 1]) {
                row--;
            } else {
                column--;
            }
        }
        return matches;
    }

    private Reply replyOf(Match match) {
        List<Reply> parts = new ArrayList<>();
        for (int start : List.of(match.first(), match.second())) {
            parts.add(Reply.array(List.of(Reply.of(start), Reply.of(start + match.length() - 1L))));
        }
        if (wantsMatchLengths) {
            parts.add(Reply.of(match.length()));
        }
        return Reply.array(parts);
    }
}
