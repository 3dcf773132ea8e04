package io.dotkv.fuzz;

import com.google.protobuf.ByteString;
import io.dotkv.http.codec.QueryFields;
import io.dotkv.http.codec.RequestTarget;
import io.dotkv.http.route.ApiRequest;
import io.dotkv.http.route.ApiRoute;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The target for what routes decode: a byte that selects the route, then target, headers and body on a line each. */
final class HttpInputs {

    private static final List<ApiRoute<?, ?>> ROUTES = ApiRoute.all();
    private static final List<String> HEADERS =
            List.of("if-match", "if-none-match", "idempotency-key", "last-event-id");

    private HttpInputs() {}

    static void decode(byte[] input) {
        String[] lines = (new String(input, StandardCharsets.ISO_8859_1) + "\n\n\n").split("\n", 4);
        ApiRoute<?, ?> route = ROUTES.get(lines[0].isEmpty() ? 0 : lines[0].charAt(0) % ROUTES.size());
        RequestTarget target = RequestTarget.parse(route.path().replace(ApiRoute.KEY, "") + lines[1]);
        var _ = QueryFields.timeout(target);
        HttpHeaders headers = new DefaultHttpHeaders();
        if (lines[2].matches("[!-~]{2,}")) {
            headers.set(HEADERS.get(lines[2].charAt(0) % HEADERS.size()), lines[2].substring(1));
        }
        var _ = route.decode(
                new ApiRequest(target, headers, ByteString.copyFrom(lines[3].strip(), StandardCharsets.ISO_8859_1)));
    }
}
