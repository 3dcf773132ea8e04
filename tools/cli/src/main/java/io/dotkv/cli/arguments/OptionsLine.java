package io.dotkv.cli.arguments;

import io.dotkv.cli.api.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * One line of a file of options. It has words as on a command line, or it sets one option as other programs' files do:
 * {@code name = value}, {@code name: value}, {@code name value}, {@code DOTKV_NAME=value}. Errors repeat no value.
 *
 * @param place its number and file, for errors
 * @param node has the options
 */
record OptionsLine(String place, List<Word> words, CommandSpec node) {
    private static final Pattern NAME = Pattern.compile("(?i)(?:--|DOTKV_)?([a-z][\\w-]*)([=:].*)?");

    record Word(String text, boolean isQuoted) {}

    /** Whether the word after this argument is its value. */
    static boolean awaitsValue(String argument, CommandSpec node) {
        OptionSpec option = node.optionsMap().get(argument);
        return option != null && option.arity().min() > 0;
    }

    /**
     * Whether it continues a command line. If so, it is read as that, whatever else it looks like.
     *
     * @param before the last argument so far
     */
    boolean isCommandLine(String before) {
        for (Word word : words) {
            boolean isValue = awaitsValue(before, node) || (word.isQuoted && isUnfinished(before)) || isFile(before);
            if (!isValue && !isFile(word.text) && !word.text.matches("--|-[hV]+") && !isOption(word.text)) {
                return false;
            }
            before = word.text;
        }
        return true;
    }

    /** Whether it is {@code @FILE}. */
    static boolean isFile(String argument) {
        return argument.matches("(?s)@[^@].*");
    }

    /** Whether it is {@code --name=}, to which a value in quotes belongs. */
    static boolean isUnfinished(String argument) {
        return argument.matches("--[^=]+=");
    }

    /** Whether a setting begins with this word. */
    static boolean namesOption(String word, CommandSpec node) {
        Matcher head = NAME.matcher(word);
        return head.matches()
                && !word.matches("[\\w-]+:\\d+,?")
                && node.optionsMap().containsKey(optionIn(head));
    }

    private static String optionIn(Matcher head) {
        return "--" + head.group(1).toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private boolean isOption(String text) {
        return node.optionsMap().containsKey(text.split("=", 2)[0]);
    }

    /** The line as {@code --name=value}, or a usage error. */
    String asSetting() {
        List<Word> rest = new ArrayList<>(words);
        if (rest.size() > 1 && rest.getFirst().text.equals("export")) {
            rest.removeFirst();
        }
        Matcher head = NAME.matcher(rest.removeFirst().text);
        refuse(!head.matches(), "it is neither --name value nor name = value. A comment begins with #");
        OptionSpec option = optionNamed(head);
        if (head.group(2) != null) {
            rest.addFirst(new Word(head.group(2), false));
        }
        List<String> values = new ArrayList<>(rest.stream().map(Word::text).toList());
        if (!rest.isEmpty() && !rest.getFirst().isQuoted && values.getFirst().matches("[=:].*")) {
            String attached = values.removeFirst().substring(1);
            if (!attached.isEmpty()) {
                values.addFirst(attached);
            }
        }
        boolean isFlag = !awaitsValue(option.longestName(), node);
        return isFlag && rest.isEmpty() ? option.longestName() : setting(option, values);
    }

    private OptionSpec optionNamed(Matcher head) {
        String typed = head.group().substring(0, head.end(1));
        OptionSpec option = node.optionsMap().get(optionIn(head));
        if (option == null) {
            throw refusal("there is no option " + typed
                    + (typed.matches("DOTKV_(JAVA_OPTS|LOG|PASSWORD)|JAVA_\\w+|OTEL_\\w+")
                            ? "; set it in the environment"
                            : ""));
        }
        return option;
    }

    private String setting(OptionSpec option, List<String> values) {
        String name = option.longestName();
        refuse(values.isEmpty(), name + " has no value");
        values.stream()
                .filter(word -> values.size() > 1 && word.startsWith("--") && !isOption(word))
                .forEach(word -> refuse(true, "there is no option " + word.split("=", 2)[0]));
        refuse(
                values.size() > 1,
                name
                        + " has more than one value. Put a value with blanks in quotes, and each option on a line of its own");
        String value = values.getFirst();
        refuse(
                value.matches("~.*|.*\\$[A-Za-z_{(].*"),
                "the value of " + name + " has ~ or $, which a node does not expand");
        boolean isFlag = option.arity().min() == 0 && value.matches("(?i)true|yes|on|1|false|no|off|0");
        refuse(!isFlag && option.arity().max() == 0, name + " is true or false");
        return name + "=" + (isFlag ? Boolean.toString(value.matches("(?i)true|yes|on|1")) : value);
    }

    private void refuse(boolean wrong, String cause) {
        if (wrong) {
            throw refusal(cause);
        }
    }

    private UsageException refusal(String cause) {
        return new UsageException(place + ": " + cause);
    }
}
