import io.dotkv.client.DotKv;

public class Hello {
    public static void main(String[] arguments) {
        try (DotKv db = DotKv.connect(arguments[0])) {
            db.keys().put("greeting", "hello");
            System.out.println(db.keys().get("greeting").newest().orElseThrow());
        }
    }
}
