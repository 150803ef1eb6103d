package dev.coordinator.gateway.http;

import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.EventLoopGroup;
import javax.net.ssl.SSLSession;

/** TLS of the gateway's port: completes handshakes, and reads client certificates. */
public interface TlsFrontend {

    /** Plaintext: no TLS. */
    TlsFrontend NONE = new TlsFrontend() {
        @Override
        public ServerBootstrap secure(ServerBootstrap server, EventLoopGroup connections) {
            return server.group(connections);
        }

        @Override
        public PresentedCertificate certificate(SSLSession session) {
            return PresentedCertificate.NONE;
        }
    };

    /** Gives a server its threads, and lets it receive connections after their handshake. */
    ServerBootstrap secure(ServerBootstrap server, EventLoopGroup connections);

    /** Returns the certificate that the client has presented. */
    PresentedCertificate certificate(SSLSession session);
}
