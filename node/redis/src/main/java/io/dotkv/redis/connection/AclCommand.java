package io.dotkv.redis.connection;

import com.google.common.base.Ascii;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.port.ClientLogin;
import io.dotkv.redis.session.Alternatives;
import io.dotkv.redis.session.CommandTable;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** {@code ACL}, as far as it can be answered without the rules of Redis. The program {@code dotkv} manages users. */
record AclCommand(CommandTable table) {
    private static final int USUAL_BITS = 256;
    private static final int MAX_BITS = 4_096;

    Subcommands subcommands() {
        Subcommands all = new Subcommands("acl");
        all.add("WHOAMI", 0, 0, (client, _) -> Reply.text(client.login().user()));
        all.add("CAT [<category>]", 0, 1, (_, words) -> categories(words));
        all.add("GENPASS [<bits>]", 0, 1, (_, words) -> secret(words));
        addWithoutUsers(all, "USERS", 0, _ -> texts(ClientLogin.DEFAULT_USER));
        addWithoutUsers(all, "LIST", 0, _ -> texts("user default on nopass ~* &* +@all"));
        addWithoutUsers(all, "GETUSER <user>", 1, words -> user(Subcommands.text(words.getFirst())));
        return all;
    }

    /** A node without access control is like a Redis with only its default user. Roles have no such description. */
    private static void addWithoutUsers(Subcommands all, String usage, int words, Function<List<Bytes>, Reply> answer) {
        String name = "acl|" + Ascii.toLowerCase(usage.split(" ", 2)[0]);
        all.add(
                usage,
                words,
                words,
                (client, arguments) -> client.login().hasPasswords()
                        ? new Reply.Failed(Alternatives.appendedTo(
                                "ERR the users of this cluster have roles, and no ACL rules", name))
                        : answer.apply(arguments));
    }

    private static Reply user(String name) {
        Map<String, Reply> fields = new LinkedHashMap<>();
        fields.put("flags", texts("on", "nopass"));
        fields.put("passwords", texts());
        fields.put("commands", Reply.text("+@all"));
        fields.put("keys", Reply.text("~*"));
        fields.put("channels", Reply.text("&*"));
        fields.put("selectors", texts());
        return name.equals(ClientLogin.DEFAULT_USER) ? ConnectionCommands.mapOf(fields) : Reply.NIL;
    }

    private Reply categories(List<Bytes> words) {
        List<String> known = table.all().stream()
                .flatMap(CommandDocs.get()::categoriesOf)
                .distinct()
                .sorted()
                .toList();
        if (words.isEmpty()) {
            return texts(known.toArray(String[]::new));
        }
        CommandException.unless(
                known.contains(Argument.option(words.getFirst())),
                "ERR Unknown category '" + Argument.shown(words.getFirst()) + "'. Use ACL CAT to list the categories.");
        return CommandCommand.inCategory(table, words.getFirst());
    }

    private static Reply secret(List<Bytes> words) {
        long bits = words.isEmpty() ? USUAL_BITS : Argument.integer(words.getFirst());
        CommandException.unless(bits >= 1 && bits <= MAX_BITS, "ERR ACL GENPASS takes 1 to " + MAX_BITS + " bits");
        byte[] drawn = new byte[Math.ceilDiv((int) bits, 8)];
        new SecureRandom().nextBytes(drawn);
        return Reply.text(HexFormat.of().formatHex(drawn).substring(0, Math.ceilDiv((int) bits, 4)));
    }

    private static Reply texts(String... texts) {
        return Reply.array(Stream.of(texts).map(Reply::text).toList());
    }
}
