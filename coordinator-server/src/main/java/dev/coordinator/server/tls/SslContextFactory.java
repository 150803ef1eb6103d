package dev.coordinator.server.tls;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.time.Time;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;

/** Factory of SSL contexts from TLS material: TLS 1.3 only. */
final class SslContextFactory {

    private static final String PROTOCOL = "TLSv1.3";

    /** A resumed session presents no certificate, so this limits how long an expired one can still be used. */
    static final long SESSION_SECONDS = 300;

    /** The key passes through a store in memory. The default type would spend a start's time on encrypting it there. */
    private static final String KEY_STORE =
            Security.getAlgorithms("KeyStore").contains("JKS") ? "JKS" : KeyStore.getDefaultType();

    private SslContextFactory() {}

    static SslContext server(
            TlsFiles sources, TlsMaterial tlsMaterial, List<String> protocols, SslProvider provider, Time time)
            throws ConfigurationException {
        SslContextBuilder builder = (provider == SslProvider.JDK
                        ? SslContextBuilder.forServer(keyManagers(sources, tlsMaterial))
                        : SslContextBuilder.forServer(tlsMaterial.key(), chain(tlsMaterial)))
                .clientAuth(
                        switch (sources.clientAuth()) {
                            case NONE -> ClientAuth.NONE;
                            case OPTIONAL -> ClientAuth.OPTIONAL;
                            case REQUIRED -> ClientAuth.REQUIRE;
                        });
        return build(sources, builder.sslProvider(provider), tlsMaterial, protocols, time);
    }

    static SslContext client(
            TlsFiles sources, TlsMaterial tlsMaterial, List<String> protocols, SslProvider provider, Time time)
            throws ConfigurationException {
        SslContext context = build(
                sources,
                SslContextBuilder.forClient()
                        .sslProvider(provider)
                        .keyManager(tlsMaterial.key(), chain(tlsMaterial))
                        .endpointIdentificationAlgorithm("HTTPS"),
                tlsMaterial,
                protocols,
                time);
        // Nodes rarely connect to each other, so they check the certificate each time.
        if (context.sessionContext() instanceof OpenSslSessionContext sessions) {
            sessions.setSessionCacheEnabled(false);
        }
        return context;
    }

    private static SslContext build(
            TlsFiles sources, SslContextBuilder builder, TlsMaterial tlsMaterial, List<String> protocols, Time time)
            throws ConfigurationException {
        if (!protocols.isEmpty()) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    protocols));
        }
        try {
            if (!tlsMaterial.authorities().isEmpty()) {
                builder.trustManager(new RecentChains(TlsMaterial.trustManager(tlsMaterial.authorities()), time));
            }
            return builder.protocols(PROTOCOL)
                    .keyStoreType(KEY_STORE)
                    .sessionTimeout(SESSION_SECONDS)
                    .build();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(sources, e);
        }
    }

    /** For a server of the JDK, Netty ignores the type of store, and the default one rejects a chain that branches. */
    private static KeyManagerFactory keyManagers(TlsFiles sources, TlsMaterial tlsMaterial)
            throws ConfigurationException {
        try {
            char[] noPassword = {};
            KeyStore store = KeyStore.getInstance(KEY_STORE);
            store.load(null, null);
            store.setKeyEntry("key", tlsMaterial.key(), noPassword, chain(tlsMaterial));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, noPassword);
            return factory;
        } catch (IOException | GeneralSecurityException e) {
            throw unusable(sources, e);
        }
    }

    private static ConfigurationException unusable(TlsFiles sources, Exception cause) {
        return new ConfigurationException(sources.certificate(), "can't be used for TLS: " + cause.getMessage());
    }

    private static X509Certificate[] chain(TlsMaterial tlsMaterial) {
        return tlsMaterial.chain().toArray(X509Certificate[]::new);
    }
}
