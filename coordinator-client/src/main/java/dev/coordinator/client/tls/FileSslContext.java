package dev.coordinator.client.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * SSL context that reads the files again for each new connection. If they have become invalid, it uses their last valid
 * content.
 *
 * <p>Unlike a node's reloading, this needs no thread, and no code of the server.
 */
final class FileSslContext extends SslContext {

    private static final Logger LOG = System.getLogger(FileSslContext.class.getName());

    private static final ApplicationProtocolConfig HTTP_2 = new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");

    private final ClientTls tls;
    private PemFileContents used;
    private SslContext context;
    private String loggedProblem = "";

    FileSslContext(ClientTls tls) {
        this.tls = tls;
        used = PemFileContents.read(tls);
        context = build(used);
    }

    private synchronized SslContext current() {
        try {
            PemFileContents now = PemFileContents.read(tls);
            if (!now.hasSameContents(used)) {
                context = build(now);
                used = now;
            }
            loggedProblem = "";
        } catch (IllegalArgumentException invalid) {
            if (!loggedProblem.equals(invalid.getMessage())) {
                loggedProblem = String.valueOf(invalid.getMessage());
                LOG.log(Level.WARNING, "{0}; the previous content stays in use", loggedProblem);
            }
        }
        return context;
    }

    private SslContext build(PemFileContents texts) {
        // The settings of GrpcSslContexts, which is slower: it first tests whether this Java supports TLS.
        return new JdkSslContext(
                texts.sslContext(tls),
                true,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                HTTP_2,
                ClientAuth.NONE,
                new String[] {"TLSv1.3"},
                false);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public synchronized List<String> cipherSuites() {
        return context.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // The overridden method is deprecated.
    public synchronized ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return context.applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return current().newEngine(allocator, peerHost, peerPort);
    }

    @Override
    public synchronized SSLSessionContext sessionContext() {
        return context.sessionContext();
    }
}
