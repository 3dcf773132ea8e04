import com.google.gson.annotations.SerializedName;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.data.Codec;
import io.dotkv.testkit.TestCluster;
import java.time.Duration;

/**
 * Uses what renaming a library could break: calls, the details of a refusal, and annotations on a class of the user.
 */
public class Alone {
    record User(@SerializedName("full_name") String name) {}

    public static void main(String[] arguments) {
        expect("{\"full_name\":\"x\"}", Codec.text().decode(Codec.json(User.class).encode(new User("x"))));
        try (TestCluster cluster = TestCluster.start()) {
            DotKv db = cluster.client();
            db.keys().put("greeting", "hello");
            expect("hello", db.keys().get("greeting").newest().orElseThrow());
            try {
                db.keys().expire("none", Duration.ofHours(1));
            } catch (DotKvException refusal) {
                expect("CHANGE_IMPOSSIBLE", refusal.reason());
                System.out.println("ok");
            }
        }
    }

    private static void expect(String expected, String actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(actual + " is not " + expected);
        }
    }
}
