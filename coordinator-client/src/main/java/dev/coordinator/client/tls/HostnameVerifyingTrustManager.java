package dev.coordinator.client.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trust manager that compares the host name with the certificate itself, and leaves everything else to the JDK's trust
 * manager.
 *
 * <p>It only accepts an exact match. Patterns such as {@code *.example} and failures are left to the JDK. The JDK reads
 * its whole list of public suffixes before it compares any name, which is needed for patterns only and takes a sixth of
 * the TLS time of a coordctl command.
 */
final class HostnameVerifyingTrustManager extends X509ExtendedTrustManager {

    /** Type of a subject alternative name, RFC 5280, 4.2.1.6. */
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;

    private final X509ExtendedTrustManager java;

    HostnameVerifyingTrustManager(X509ExtendedTrustManager java) {
        this.java = java;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(
                chain[0],
                engine.getPeerHost(),
                engine.getSSLParameters(),
                engine::setSSLParameters,
                () -> java.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        if (socket instanceof SSLSocket secure) {
            check(
                    chain[0],
                    secure.getHandshakeSession().getPeerHost(),
                    secure.getSSLParameters(),
                    secure::setSSLParameters,
                    () -> java.checkServerTrusted(chain, authType, socket));
        } else {
            java.checkServerTrusted(chain, authType, socket);
        }
    }

    /** Check by the JDK's trust manager. */
    @FunctionalInterface
    private interface JdkCheck {
        void run() throws CertificateException;
    }

    private static void check(
            X509Certificate certificate,
            @Nullable String host,
            SSLParameters parameters,
            Consumer<SSLParameters> use,
            JdkCheck byJava)
            throws CertificateException {
        if (!namesHost(certificate, host)) {
            byJava.run();
            return;
        }
        String identification = parameters.getEndpointIdentificationAlgorithm();
        parameters.setEndpointIdentificationAlgorithm("");
        use.accept(parameters);
        try {
            byJava.run();
        } finally {
            parameters.setEndpointIdentificationAlgorithm(identification);
            use.accept(parameters);
        }
    }

    private static boolean namesHost(X509Certificate certificate, @Nullable String host)
            throws CertificateParsingException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        if (host == null || names == null) {
            return false;
        }
        Integer kind = isAddress(host) ? IP_ADDRESS : DNS_NAME;
        return names.stream()
                .anyMatch(name -> kind.equals(name.get(0)) && host.equalsIgnoreCase(String.valueOf(name.get(1))));
    }

    /** Whether the host is an IP address: no domain ends with a number only, and no host name contains a colon. */
    private static boolean isAddress(String host) {
        String last = host.substring(host.lastIndexOf('.') + 1);
        return host.indexOf(':') >= 0 || last.chars().allMatch(each -> each >= '0' && each <= '9');
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        java.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        java.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        java.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        java.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return java.getAcceptedIssuers();
    }
}
