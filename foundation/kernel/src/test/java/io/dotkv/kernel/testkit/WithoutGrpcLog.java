package io.dotkv.kernel.testkit;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** For a test that sends bytes which are no message: gRPC would log a stack trace for each call. */
public final class WithoutGrpcLog implements BeforeAllCallback, AfterAllCallback {
    private static final Logger LOG = Logger.getLogger("io.grpc.internal");

    @Override
    public void beforeAll(ExtensionContext context) {
        LOG.setLevel(Level.OFF);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        LOG.setLevel(null);
    }
}
