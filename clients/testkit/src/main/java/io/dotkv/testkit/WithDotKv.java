package io.dotkv.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a JUnit test an empty cluster, as a parameter of the type {@link io.dotkv.client.DotKv} or {@link TestCluster}.
 *
 * <pre>{@code
 * @Test
 * @WithDotKv
 * void greets(DotKv db) {
 *     db.keys().put("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>On a class it holds for all its tests, also for nested ones. The nearest annotation counts. Methods that run
 * before and after a test get the cluster of that test.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ClusterExtension.class)
public @interface WithDotKv {
    /** How many nodes, 1 to 9. */
    int nodes() default 1;

    /** Further options of {@code dotkv node} for all nodes, such as {@code "--retain=1h"}. */
    String[] options() default {};

    /**
     * Whether the tests of the annotated class share one cluster, with its data and its faults. Only then can its
     * constructor and its {@code BeforeAll} methods have it as a parameter.
     */
    boolean shared() default false;
}
