package io.dotkv.testkit;

import io.dotkv.client.DotKv;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts the cluster of {@link WithDotKv} for the first parameter that needs it, and closes it with its test or class.
 * It uses only what JUnit 5 and 6 have in common.
 */
final class ClusterExtension implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TestCluster.class || type == DotKv.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ExtensionContext annotated = context;
        while (annotationOf(annotated).isEmpty()) {
            annotated = annotated.getParent().orElseThrow();
        }
        WithDotKv wanted = annotationOf(annotated).orElseThrow();
        if (!wanted.shared() && context.getTestMethod().isEmpty()) {
            throw new ParameterResolutionException("each test has a cluster of its own, so take it as a parameter of"
                    + " the test or of a @BeforeEach method; or write @WithDotKv(shared = true)");
        }
        TestCluster cluster = clusterOf(wanted.shared() ? annotated : context, wanted);
        return parameter.getParameter().getType() == DotKv.class ? cluster.client() : cluster;
    }

    private static Optional<WithDotKv> annotationOf(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), WithDotKv.class);
    }

    /** Tests that share a cluster may run in parallel. */
    private static TestCluster clusterOf(ExtensionContext owner, WithDotKv wanted) {
        synchronized (owner) {
            TestCluster cluster = storeOf(owner).get(TestCluster.class, TestCluster.class);
            if (cluster == null) {
                cluster = TestCluster.builder()
                        .nodes(wanted.nodes())
                        .options(wanted.options())
                        .start();
                storeOf(owner).put(TestCluster.class, cluster);
            }
            return cluster;
        }
    }

    /** With a namespace of its own, since a store also answers from that of its parent. */
    private static ExtensionContext.Store storeOf(ExtensionContext owner) {
        return owner.getStore(ExtensionContext.Namespace.create(ClusterExtension.class, owner.getUniqueId()));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        close(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close(context);
    }

    private static void close(ExtensionContext owner) {
        TestCluster cluster = storeOf(owner).remove(TestCluster.class, TestCluster.class);
        if (cluster != null) {
            cluster.close();
        }
    }
}
