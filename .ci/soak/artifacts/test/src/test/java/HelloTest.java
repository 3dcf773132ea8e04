import org.junit.jupiter.api.*;

@io.dotkv.testkit.WithDotKv
class HelloTest {
    @Test
    void aValueIsReadBack(io.dotkv.client.DotKv db) {
        db.keys().put("greeting", "hello");
        Assertions.assertEquals("hello", db.keys().get("greeting").newest().orElseThrow());
    }
}
