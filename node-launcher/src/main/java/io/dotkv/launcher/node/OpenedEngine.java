package io.dotkv.launcher.node;

import io.dotkv.server.connection.FileLimits;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.identity.EngineIdentityStore;
import io.dotkv.storage.identity.FileIdentityStore;
import io.dotkv.storage.identity.IdentityStore;
import java.io.IOException;

/** The engine that the settings of a node choose, and the store of the identity that belongs to its data. */
record OpenedEngine(Engine engine, IdentityStore identity) {

    static OpenedEngine of(NodeSettings settings) throws IOException {
        NodeSettings.StorageChoice choice = settings.storage();
        Engine engine = choice.engine()
                .open(new EngineSettings(
                        choice.engine().placeIn(NodeSettings.storageIn(settings.data())),
                        settings.memory().blockCache(),
                        settings.memory().memtables(),
                        FileLimits.ofProcess().engineFiles(),
                        choice.compression(),
                        settings.storageSettings().threads().shards()));
        IdentityStore identity = engine.isDurable()
                ? new FileIdentityStore(NodeSettings.identityIn(settings.data()), choice.acceptsCopy())
                : new EngineIdentityStore(engine);
        return new OpenedEngine(engine, identity);
    }
}
