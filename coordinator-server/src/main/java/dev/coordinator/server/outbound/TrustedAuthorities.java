package dev.coordinator.server.outbound;

import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Parser of a {@code ca_file}. */
public final class TrustedAuthorities {

    private TrustedAuthorities() {}

    /**
     * Returns a context that trusts these authorities and no others.
     *
     * @throws IllegalArgumentException if the text is invalid; the message continues the file's name
     */
    public static SSLContext parse(String pem) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : PemFile.certificates(pem)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("can't be used: " + e.getMessage(), e);
        }
    }
}
