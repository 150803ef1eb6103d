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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts that a node serves, and origins whose pages may send write requests. */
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

    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD", "OPTIONS", "POST"})
    void withoutTlsNoRequestForAForeignNameIsServed(String method) {
        FullHttpRequest request = to("Rebound.example.:7402", method);

        assertThat(catchThrowableOfType(RequestRejectedException.class, () -> hosts.check(request, false)))
                .hasMessageContaining("only if http.hosts contains \"rebound.example\"");
        assertThatCode(() -> hosts.check(request, true)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {HOST, "", "localhost", "coordinator:7402", "host.docker.internal", "10.0.0.1", "[::1]:7402"})
    void programsReachANodeUnderNamesThatNoStrangerOwns(String host) {
        assertThatCode(() -> hosts.check(to(host, "GET"), false)).doesNotThrowAnyException();
        assertThatCode(() -> hosts.check(to(host, "POST"), false)).doesNotThrowAnyException();
    }

    private static FullHttpRequest to(String host, String method) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(method), "/v1/pools", Unpooled.EMPTY_BUFFER);
        request.headers().set(HttpHeaderNames.HOST, host);
        return request;
    }

    private static FullHttpRequest from(String address) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.POST, "/v1/pools/p:pause", Unpooled.EMPTY_BUFFER);
        request.headers().set(HttpHeaderNames.HOST, HOST).set(HttpHeaderNames.ORIGIN, address);
        return request;
    }
}
