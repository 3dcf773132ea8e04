package io.dotkv.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.http.codec.RequestTarget;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiRouteTest {
    @ParameterizedTest
    @CsvSource({
        "PUT /v1/keys/{key}, true, true",
        "PUT /v1/keys/{key}, false, false",
        "DELETE /v1/keys/{key}, 1, true",
        "POST /v1/types, true, true",
        "POST /v1/collections/add, True, true",
        "PUT /v1/strict/{key}, true, false"
    })
    void theHeaderOfARetrySetsTheFieldWhereThereIsOne(String name, String header, boolean isMarked) {
        ApiRoute<?, ?> route = ApiRoute.all().stream()
                .filter(each -> each.toString().equals(name))
                .findAny()
                .orElseThrow();
        HttpHeaders headers =
                new DefaultHttpHeaders().set(ApiRoute.IDEMPOTENCY_KEY, "id").set(ApiRoute.RETRY, header);
        RequestTarget target = RequestTarget.parse(route.path().replace(ApiRoute.KEY, "k"));

        Message request = route.decode(new ApiRequest(target, headers, ByteString.EMPTY));

        assertThat(request.toString().contains("retry: true")).isEqualTo(isMarked);
    }
}
