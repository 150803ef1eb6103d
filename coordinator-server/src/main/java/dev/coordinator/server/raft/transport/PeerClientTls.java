package dev.coordinator.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;
import dev.coordinator.common.net.RateLimiter;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.tls.ListenerTls;
import dev.coordinator.server.tls.SubjectAlternativeNames;
import dev.coordinator.time.Time;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;

/**
 * TLS of the connections that this node opens to others.
 *
 * <p>BoringSSL needs less CPU than the JDK, but rejects some keys, and a node can't know the key of another one before
 * the handshake. So the first attempt uses BoringSSL, and says so to {@link PeerServerTls}. If its handshake fails, a
 * second one uses the JDK.
 */
final class PeerClientTls {

    /** Limit for the whole handshake; a machine short of CPU needs a second. */
    static final long HANDSHAKE_MILLIS = 5_000;

    /** Offered by ALPN, and never selected. A node without BoringSSL ignores it. */
    static final String USES_BORINGSSL = "coordinator-boringssl";

    private final SslContext jdk;
    private final Optional<SslContext> boringSsl;
    private final RateLimiter logLimiter;

    /** @param prefersBoringSsl whether to load its native library, and to use it where the keys allow that */
    PeerClientTls(ListenerTls tls, boolean prefersBoringSsl, Time time) {
        this.jdk = tls.clientContext();
        this.boringSsl = prefersBoringSsl ? Optional.of(tls.boringSslClientContext(USES_BORINGSSL)) : Optional.empty();
        this.logLimiter = RateLimiter.ofLogLines(time);
    }

    /** Adds TLS to a connection to {@code called}. The certificate must name that host. */
    void addTo(ChannelPipeline pipeline, Endpoint called, boolean isFirstAttempt) {
        Optional<SslContext> preferred =
                isFirstAttempt ? boringSsl.filter(ListenerTls::usesBoringSsl) : Optional.empty();
        SslContext context = preferred.orElse(jdk);
        String host = HostPort.withoutLastDot(called.getIp());
        boolean javaChecksHost = javaCanCheck(host);
        SslHandler handler = javaChecksHost
                ? context.newHandler(pipeline.channel().alloc(), host, called.getPort())
                : withoutCheckOfHost(context.newHandler(pipeline.channel().alloc()));
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
        Predicate<X509Certificate> namesHost =
                certificate -> javaChecksHost || SubjectAlternativeNames.matchesHost(certificate, host);
        pipeline.addLast(handler, new PeerAuthHandler(preferred.isPresent(), namesHost, () -> {}, logLimiter));
    }

    /** Java rejects every certificate for a name that SNI doesn't allow, such as one of Docker's with an underscore. */
    private static boolean javaCanCheck(String host) {
        try {
            return host.contains(":") || !new SNIHostName(host).getAsciiName().isEmpty();
        } catch (IllegalArgumentException notAllowed) {
            return false;
        }
    }

    /** TLS still checks the chain of the certificate. */
    private static SslHandler withoutCheckOfHost(SslHandler handler) {
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("");
        handler.engine().setSSLParameters(parameters);
        return handler;
    }
}
