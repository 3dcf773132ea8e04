package io.dotkv.redis.connection;

import com.google.common.base.Ascii;
import io.dotkv.commands.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the syntax of a command into the arguments of {@code COMMAND DOCS}, from which {@code valkey-cli} makes its
 * hints. In {@code key [NX|XX] (score member)...}, a word in lower case is a value and any other is a keyword. Brackets
 * are optional, bars divide alternatives, parentheses group, and dots repeat.
 */
final class CommandSyntax {
    private static final Pattern PIECE = Pattern.compile("\\.\\.\\.|[\\[\\]()|]|[^\\[\\]()|. ]+");
    private static final Set<String> ENDS = Set.of("|", "]", ")", "");
    private static final Pattern INTEGERS = Pattern.compile(
            "amount|bits?|client-id|count|cursor|database|end|index|length|num.*|offset|protocol|rank|replicas|.*seconds|start");
    private static final Set<String> DOUBLES =
            Set.of("height", "increment", "latitude", "longitude", "radius", "score", "timeout", "weight", "width");
    private static final Set<String> KEYS = Set.of("key", "other-key", "source", "destination");

    private final ArrayDeque<String> pieces = new ArrayDeque<>();

    /** @param token the keyword that comes first; empty if there is none */
    private record Part(String name, String type, String token, List<String> flags, List<Part> parts) {
        Part with(String flag) {
            return new Part(
                    name,
                    type,
                    token,
                    Stream.concat(flags.stream(), Stream.of(flag)).toList(),
                    parts);
        }

        boolean isKeyword() {
            return type.equals("pure-token") && flags.isEmpty();
        }

        boolean canFollowKeyword() {
            return token.isEmpty() && !flags.contains("optional");
        }

        Reply reply() {
            Map<String, Reply> fields = new LinkedHashMap<>();
            fields.put("name", Reply.text(name));
            fields.put("type", Reply.text(type));
            if (!token.isEmpty()) {
                fields.put("token", Reply.text(token));
            }
            if (!flags.isEmpty()) {
                fields.put(
                        "flags",
                        new Reply.Items(
                                Reply.Shape.SET,
                                flags.stream().<Reply>map(Reply.Status::new).toList()));
            }
            if (parts.isEmpty()) {
                fields.put("display_text", Reply.text(name));
            } else {
                fields.put("arguments", replyOf(parts));
            }
            return ConnectionCommands.mapOf(fields);
        }
    }

    private CommandSyntax(String syntax) {
        PIECE.matcher(syntax).results().forEach(piece -> pieces.add(piece.group()));
        pieces.add("");
    }

    static Reply argumentsOf(String syntax) {
        return replyOf(new CommandSyntax(syntax).sequence());
    }

    private static Reply replyOf(List<Part> parts) {
        return Reply.array(parts.stream().map(Part::reply).toList());
    }

    /** A keyword becomes the token of the value that follows it. */
    private List<Part> sequence() {
        List<Part> parts = new ArrayList<>();
        while (!ENDS.contains(pieces.getFirst())) {
            Part next = part();
            if (!parts.isEmpty() && parts.getLast().isKeyword() && next.canFollowKeyword()) {
                next = new Part(next.name, next.type, parts.removeLast().token, next.flags, next.parts);
            }
            parts.add(next);
        }
        return parts;
    }

    private Part part() {
        String first = pieces.removeFirst();
        Part part = switch (first) {
            case "[" -> alternatives().with("optional");
            case "(" -> alternatives();
            default -> word(first);
        };
        if (!pieces.getFirst().equals("...")) {
            return part;
        }
        pieces.removeFirst();
        return part.token.isEmpty()
                ? part.with("multiple")
                : part.with("multiple").with("multiple_token");
    }

    /** Reads up to the closing bracket, and past it. */
    private Part alternatives() {
        List<Part> choices = new ArrayList<>();
        do {
            choices.add(joined("block", sequence()));
        } while (pieces.removeFirst().equals("|"));
        return joined("oneof", choices);
    }

    private static Part joined(String type, List<Part> parts) {
        Part first = parts.getFirst();
        return parts.size() == 1 ? first : new Part(first.name + "-" + type, type, "", List.of(), parts);
    }

    private static Part word(String word) {
        return Ascii.isLowerCase(word.charAt(0))
                ? new Part(word, typeOf(word), "", List.of(), List.of())
                : new Part(Ascii.toLowerCase(word), "pure-token", word, List.of(), List.of());
    }

    private static String typeOf(String name) {
        if (KEYS.contains(name)) {
            return "key";
        } else if (name.startsWith("unix-")) {
            return "unix-time";
        } else if (INTEGERS.matcher(name).matches()) {
            return "integer";
        }
        return DOUBLES.contains(name) ? "double" : name.equals("pattern") ? "pattern" : "string";
    }
}
