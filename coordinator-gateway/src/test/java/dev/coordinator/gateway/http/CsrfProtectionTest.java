package dev.coordinator.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Origins whose pages may send write requests. */
final class CsrfProtectionTest {

    private static final String HOST = "n1.example:7402";

    private final CsrfProtection hosts = new CsrfProtection(Set.of("n1.example"));

    /** A plaintext response for the host may come from another server. */
    @Test
    void plaintextPageOfTheSameHostChangesNothingOverTls() {
        RequestRejectedException rejected =
                catchThrowableOfType(RequestRejectedException.class, () -> hosts.check(from("http://" + HOST), true));

        assertThat(rejected).hasMessageContaining("can't change anything here");
        assertThatCode(() -> hosts.check(from("https://" + HOST), true)).doesNotThrowAnyException();
    }

    /** A proxy in front of the node may use TLS although the node doesn't. */
    @Test
    void overPlaintextHttpAndHttpsOriginsAreAccepted() {
        assertThatCode(() -> hosts.check(from("http://" + HOST), false)).doesNotThrowAnyException();
        assertThatCode(() -> hosts.check(from("https://" + HOST), false)).doesNotThrowAnyException();
    }

    private static FullHttpRequest from(String address) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.POST, "/v1/pools/p:pause", Unpooled.EMPTY_BUFFER);
        request.headers().set(HttpHeaderNames.HOST, HOST).set(HttpHeaderNames.ORIGIN, address);
        return request;
    }
}
