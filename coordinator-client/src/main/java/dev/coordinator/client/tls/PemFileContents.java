package dev.coordinator.client.tls;

import dev.coordinator.client.internal.TextFiles;
import dev.coordinator.client.tls.SingleKeyManager.KeyAndChain;
import dev.coordinator.text.internal.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Content of the TLS files at one moment, from which SSL contexts are created. */
record PemFileContents(Optional<String> authorities, Optional<String> certificate, Optional<String> key) {

    private static final AtomicReference<X509ExtendedTrustManager> LATEST_OF_JAVA = new AtomicReference<>();

    static PemFileContents read(ClientTls tls) {
        return new PemFileContents(
                tls.authorities().map(PemFileContents::read).or(tls::authoritiesPem),
                tls.own().map(own -> read(own.certificate())),
                tls.own().map(own -> read(own.key())));
    }

    private static String read(Path file) {
        try {
            return TextFiles.read(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Like {@link #equals}, but faster: the generated method of a record is linked at its first call, which takes
     * longer than reading the files.
     */
    boolean hasSameContents(PemFileContents other) {
        return authorities.equals(other.authorities) && certificate.equals(other.certificate) && key.equals(other.key);
    }

    /** Omits the content, which includes a secret key. */
    @Override
    public String toString() {
        return "PemFileContents";
    }

    /**
     * Creates a context.
     *
     * @throws IllegalArgumentException if a file is invalid; the message names the file and the reason
     */
    SSLContext sslContext(ClientTls tls) {
        TrustManager[] trusted = {new HostnameVerifyingTrustManager(trusted(tls))};
        Optional<KeyManager[]> keyManagers = tls.own()
                .map(own -> KeyAndChain.read(own, certificate.orElseThrow(), key.orElseThrow()))
                .map(identity -> new KeyManager[] {new SingleKeyManager(identity)});
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keyManagers.orElse(null), trusted, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java doesn't support TLS 1.3", e);
        }
    }

    X509ExtendedTrustManager trusted(ClientTls tls) {
        try {
            KeyStore store = authorities.isPresent() ? store(tls, authorities.get()) : null;
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            X509ExtendedTrustManager loaded = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
            return authorities.isPresent() ? loaded : orEarlierOfJava(loaded);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this Java can't check certificates", e);
        }
    }

    /** After an update has removed the folder of the running Java, it finds no authorities, and reports no error. */
    private static X509ExtendedTrustManager orEarlierOfJava(X509ExtendedTrustManager loaded) {
        if (loaded.getAcceptedIssuers().length > 0) {
            LATEST_OF_JAVA.set(loaded);
        }
        return Objects.requireNonNullElse(LATEST_OF_JAVA.get(), loaded);
    }

    private static KeyStore store(ClientTls tls, String authorities) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        String origin = tls.authorities().map(Path::toString).orElse("the CA's certificate");
        for (X509Certificate authority : TextFiles.parse(origin, () -> PemFile.certificates(authorities))) {
            store.setCertificateEntry(Integer.toString(store.size()), authority);
        }
        return store;
    }
}
