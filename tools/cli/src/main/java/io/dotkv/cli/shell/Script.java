package io.dotkv.cli.shell;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Screen;
import io.dotkv.cli.api.UsageException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Runs the commands of a standard input that is no terminal. Each runs as soon as its line has come. */
final class Script {
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_LINES = 1000;

    private final Console console;
    private final ShellSession session;
    private final boolean keepsGoing;
    private final InputStream in;
    private long line;

    Script(Console console, ShellSession session, boolean keepsGoing) {
        this.console = console;
        this.session = session;
        this.keepsGoing = keepsGoing;
        this.in = new BufferedInputStream(console.in());
    }

    /** The exit code: that of {@code exit}, of the first failure, or of the last command. */
    int run() throws IOException {
        int exitCode = ExitCode.OK;
        while (!session.isEnded() && (keepsGoing() || !ShellSession.isFailure(exitCode))) {
            long first = line + 1;
            Optional<Words> next;
            try {
                next = next();
            } catch (UsageException unreadable) {
                console.say("line " + first + " " + unreadable.getMessage() + ". The shell stops.");
                return ShellSession.isFailure(exitCode) ? exitCode : ExitCode.USAGE;
            }
            if (next.isEmpty()) {
                break;
            } else if (next.get().error().isPresent() || !next.get().commands().isEmpty()) {
                int code = run(next.get(), first);
                exitCode = ShellSession.isFailure(exitCode) || session.hasExited() ? exitCode : code;
            }
        }
        if (session.isEnded() && !session.hasExited()) {
            console.say("the shell stops after line " + line + ", because its output is lost.");
            return ExitCode.isFailure(exitCode) || console.bytes().isPipe() ? exitCode : ExitCode.INTERNAL;
        }
        return session.exitCode().orElse(exitCode);
    }

    /** Never in another cluster than the script has asked for. */
    private boolean keepsGoing() {
        return keepsGoing && !session.hasMissedContext();
    }

    private int run(Words words, long number) {
        Screen screen = console.screen();
        Screen unasked = new Screen(false, screen.seesAnswers(), screen.seesMessages(), screen.columns());
        words.error().ifPresent(console::say);
        List<List<String>> commands = words.commands();
        int code =
                words.error().isPresent() ? ExitCode.USAGE : session.run(commands.getFirst(), new NoInput(), unasked);
        if (ShellSession.isFailure(code) && !session.isEnded()) {
            console.say("line " + number + " ended with " + code + "." + (keepsGoing() ? "" : " The shell stops."));
        }
        return code;
    }

    /** The lines of at most one command; nothing at the end of the input. */
    private Optional<Words> next() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        boolean isFirst = line == 0;
        for (int lines = 1; ; lines++) {
            boolean hasMore = readLine(bytes);
            if (!hasMore && bytes.size() == 0) {
                return Optional.empty();
            }
            String text = text(bytes).replace("\r\n", "\n").replaceFirst("\r\\z", "");
            UsageException.refuse(text.contains("\r"), "has a carriage return that ends no line; write it as $'\\r'");
            Words words = new Words(isFirst && text.startsWith("\uFEFF") ? text.substring(1) : text);
            if (!words.isOpen() || !hasMore) {
                return Optional.of(words);
            }
            UsageException.refuse(lines == MAX_LINES, "has a quote that is not closed within " + MAX_LINES + " lines");
            bytes.write('\n');
        }
    }

    /** Whether a line feed has ended it. */
    private boolean readLine(ByteArrayOutputStream into) throws IOException {
        line++;
        int next = in.read();
        for (; next >= 0 && next != '\n'; next = in.read()) {
            if (into.size() >= MAX_BYTES) {
                throw new UsageException("has more than " + MAX_BYTES + " bytes; give a large value by --file");
            }
            into.write(next);
        }
        return next >= 0;
    }

    private static String text(ByteArrayOutputStream bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.toByteArray()))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new UsageException("is not UTF-8");
        }
    }

    /** The standard input of commands, which must not take the lines of those that follow. */
    private static final class NoInput extends InputStream {
        @Override
        public int read() {
            throw new UsageException("standard input has the commands of the shell; give a file instead of -");
        }

        @Override
        public int read(byte[] bytes, int offset, int length) {
            return read();
        }
    }
}
