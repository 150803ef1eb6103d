package dev.coordinator.server.tls;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.coordinator.time.Time;
import java.net.Socket;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trust manager that accepts a client's chain without a new check if it has just accepted the same bytes. The instances
 * of an application often share a certificate, and connect at the same time. TLS still proves that each has the key.
 * Other authorities get another manager.
 */
final class RecentChains extends X509ExtendedTrustManager {

    static final Duration REMEMBERED = Duration.ofSeconds(30);

    private static final int MAX_CHAINS = 1_024;

    private final X509ExtendedTrustManager checker;
    private final Time time;

    /** The earliest expiry in each chain. */
    private final Cache<HashCode, Instant> accepted;

    RecentChains(X509ExtendedTrustManager checker, Time time) {
        this.checker = checker;
        this.time = time;
        this.accepted = CacheBuilder.newBuilder()
                .maximumSize(MAX_CHAINS)
                .expireAfterWrite(REMEMBERED)
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return time.nanoTime();
                    }
                })
                .build();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        HashCode digest = digest(chain);
        Instant end = accepted.getIfPresent(digest);
        if (end == null || !time.instant().isBefore(end)) {
            checker.checkClientTrusted(chain, authType, engine);
            accepted.put(
                    digest,
                    Arrays.stream(chain)
                            .map(certificate -> certificate.getNotAfter().toInstant())
                            .min(Instant::compareTo)
                            .orElseThrow());
        }
    }

    private static HashCode digest(X509Certificate[] chain) throws CertificateEncodingException {
        Hasher hasher = Hashing.sha256().newHasher();
        for (X509Certificate certificate : chain) {
            byte[] bytes = certificate.getEncoded();
            hasher.putInt(bytes.length).putBytes(bytes);
        }
        return hasher.hash();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checker.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checker.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checker.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checker.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checker.checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return checker.getAcceptedIssuers();
    }
}
