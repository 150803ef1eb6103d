package dev.coordinator.server.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Subject alternative names of a certificate. */
public final class SubjectAlternativeNames {

    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int IP = 7;

    private SubjectAlternativeNames() {}

    /**
     * In the usual notation: {@code DNS:n1.example}, {@code IP:10.0.0.1}, {@code URI:urn:…}; other kinds are left out.
     */
    public static List<String> list(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        for (List<?> name : alternatives(certificate)) {
            switch (kind(name)) {
                case DNS -> names.add("DNS:" + name.get(1));
                case URI -> names.add("URI:" + name.get(1));
                case IP -> names.add("IP:" + name.get(1));
                default -> {}
            }
        }
        return List.copyOf(names);
    }

    /** Whether the certificate names a host or an address. */
    static boolean hasHost(X509Certificate certificate) {
        return alternatives(certificate).stream().anyMatch(name -> kind(name) == DNS || kind(name) == IP);
    }

    /**
     * Whether the certificate is valid for a host, by address or name, with the rules that TLS clients apply.
     * {@code *} in the certificate matches any characters except a dot.
     *
     * @param host a name, an IPv4 address, or an IPv6 address with all its groups
     */
    public static boolean matchesHost(X509Certificate certificate, String host) {
        return alternatives(certificate).stream()
                .anyMatch(name -> (kind(name) == IP && host.equals(name.get(1)))
                        || (kind(name) == DNS && matches(String.valueOf(name.get(1)), host)));
    }

    private static boolean matches(String name, String host) {
        if (name.indexOf('*') < 0) {
            return name.equalsIgnoreCase(host) || (name + ".").equalsIgnoreCase(host);
        }
        String pattern = "\\Q" + name.replace("*", "\\E[^.]*\\Q") + "\\E\\.?";
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).matcher(host).matches();
    }

    /** Whether the certificate has the role, see {@link CertificateRoles}. */
    public static boolean hasUri(X509Certificate certificate, String role) {
        return alternatives(certificate).stream().anyMatch(name -> kind(name) == URI && role.equals(name.get(1)));
    }

    private static int kind(List<?> name) {
        return name.get(0) instanceof Integer kind ? kind : -1;
    }

    /** Empty if they can't be parsed. */
    private static Collection<List<?>> alternatives(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }
}
