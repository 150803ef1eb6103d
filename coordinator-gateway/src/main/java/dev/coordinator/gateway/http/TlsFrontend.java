package dev.coordinator.gateway.http;

import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import io.netty.channel.ChannelPipeline;
import javax.net.ssl.SSLSession;

/** TLS of the gateway's port: adds the TLS handlers, and reads client certificates. */
public interface TlsFrontend {

    /** Plaintext: no TLS. */
    TlsFrontend NONE = new TlsFrontend() {
        @Override
        public void addHandlers(ChannelPipeline pipeline) {}

        @Override
        public PresentedCertificate certificate(SSLSession session) {
            return PresentedCertificate.NONE;
        }
    };

    /** Adds the handlers that must come first to the pipeline of a new connection. */
    void addHandlers(ChannelPipeline pipeline);

    /** Returns the certificate that the client has presented. */
    PresentedCertificate certificate(SSLSession session);
}
