package io.dotkv.cli.keys;

import io.dotkv.cli.api.LevelOption;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.DatabaseOption;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.types.Types;
import picocli.CommandLine.Mixin;

/** The options of commands that read or write keys and print an answer. */
public final class CallOptions {
    @Mixin
    private LevelOption level = new LevelOption();

    @Mixin
    private DatabaseOption database = new DatabaseOption();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions client = new ClientOptions();

    public Output form() {
        return output.form();
    }

    public int database() {
        return database.number();
    }

    public DotKv open() {
        return client.open();
    }

    public Keys<Bytes, Bytes> keys(DotKv db) {
        return db.keys(database.keys(), Codec.binary()).withConsistency(level.level());
    }

    /** Without {@code --sloppy}, the setting of the node applies. */
    public Keys<Bytes, Bytes> keys(DotKv db, WriteOptions write) {
        return write.isSloppy() ? keys(db).withSloppyQuorum(true) : keys(db);
    }

    public CollectionKeys<Bytes, Bytes> collections(DotKv db) {
        return db.collections(database.keys(), Codec.binary()).withConsistency(level.level());
    }

    public Types<Bytes, Bytes> types(DotKv db) {
        return db.types(database.keys(), Codec.binary()).withConsistency(level.level());
    }

    public Types<Bytes, Bytes> types(DotKv db, WriteOptions write) {
        return write.isSloppy() ? types(db).withSloppyQuorum(true) : types(db);
    }
}
