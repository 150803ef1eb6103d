package dev.coordinator.cli.certs;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * Subject of a certificate: a node or a client.
 *
 * @param name common name of the subject, and name of its files
 * @param hosts host names and addresses of a node; empty for a client
 * @param isNode whether it may connect to the raft ports
 */
record CertificateSubject(String name, List<String> hosts, boolean isNode) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9_*]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_])?");
    private static final Pattern DIGITS = Pattern.compile("[0-9.]+");

    CertificateSubject {
        hosts = List.copyOf(hosts);
        if (!NAME.matcher(name).matches() || name.equals(CertificateDirectory.AUTHORITY)) {
            throw new IllegalArgumentException("'" + name + "' is not a valid certificate name: use 1 to 64 characters"
                    + " of [A-Za-z0-9._-], but not '" + CertificateDirectory.AUTHORITY + "'");
        }
        hosts.forEach(CertificateSubject::requireHost);
        if (isNode && hosts.isEmpty()) {
            throw new IllegalArgumentException(
                    "node '" + name + "' needs its host names or addresses: " + name + "=HOST,...");
        }
    }

    /** Parses {@code NAME=HOST,...}. */
    static CertificateSubject node(String text) {
        String[] parts = text.split("=", 2);
        List<String> hosts =
                parts.length < 2 ? List.of() : Splitter.on(',').trimResults().splitToList(parts[1]);
        return new CertificateSubject(parts[0], hosts, true);
    }

    static CertificateSubject client(String name) {
        return new CertificateSubject(name, List.of(), false);
    }

    private static void requireHost(String host) {
        boolean good = IPAddress.isValid(host)
                || (HOST.matcher(host).matches() && !DIGITS.matcher(host).matches());
        if (!good) {
            throw new IllegalArgumentException("'" + host + "' is not a host name or address");
        }
    }
}
