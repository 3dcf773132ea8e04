package io.dotkv.launcher.precheck;

import io.dotkv.client.data.Bytes;
import io.dotkv.commands.rdb.RdbFile;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.ValueSize;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.transfer.aof.RedisFiles;
import io.dotkv.transfer.redis.KeySize;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Looks at the snapshot in the files of a Redis, with one element in memory at a time. */
record FileSurvey(Path path, RedisUsage usage, PrecheckReport report) {

    void run() throws IOException {
        CommandRules rules = new CommandRules(usage);
        SortedSet<String> modules = new TreeSet<>();
        usage.notes.add(Topic.UNREADABLE, "a file does not tell which commands are in use. A running server does.");
        AtomicLong readBytes = new AtomicLong();
        AtomicBoolean hasCommands = new AtomicBoolean();
        try (RedisFiles files = new RedisFiles(readBytes::set)) {
            files.open(path);
            long sizeBytes = files.sizeBytes();
            RedisFiles.Items items = (item, file) -> {
                switch (item) {
                    case RdbItem.RdbKey key -> measure(file, key);
                    case RdbItem.ForeignKey key -> usage.add(empty(key.database(), key.name(), key.type()));
                    case RdbItem.MemberExpiries key ->
                        usage.obstacles.add(
                                Topic.TYPE,
                                empty(key.database(), key.name(), ""),
                                "has fields or members with expiries of KeyDB, which an import leaves out.");
                    case RdbItem.LibrarySource library ->
                        rules.library(new String(library.source().array(), StandardCharsets.UTF_8));
                    case RdbItem.ModuleData data -> modules.add(data.module());
                }
                usage.usedMemoryBytes = file.usedMemoryBytes();
                report.showProgress(readBytes::get, sizeBytes);
            };
            var _ = files.walk(items, _ -> hasCommands.set(true));
            files.ignored().ifPresent(sentence -> usage.notes.add(Topic.UNREADABLE, sentence));
        }
        if (hasCommands.get()) {
            usage.notes.add(
                    Topic.UNREADABLE,
                    "the commands after the snapshot were not checked. BGREWRITEAOF puts their keys into it.");
        }
        modules.forEach(rules::module);
    }

    /** A key that has expired counts too, since the application writes such keys. */
    private void measure(RdbFile file, RdbItem.RdbKey key) throws IOException {
        AtomicReference<KeySize> size = new AtomicReference<>(
                empty(key.database(), key.name(), key.kind().typeName()));
        ValueSize read = file.readValue(
                1,
                element -> size.setPlain(size.getPlain()
                        .plus(element.name().length(), element.value().length())));
        usage.add(read.isWhole() ? size.getPlain() : size.getPlain().plus(0, read.largestBytes()));
    }

    private static KeySize empty(int database, io.dotkv.kernel.Bytes name, String type) {
        return KeySize.of(database, Bytes.copyOf(name.array()), type);
    }
}
