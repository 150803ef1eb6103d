package dev.coordinator.server.tls;

import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.text.internal.PemFile;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;

/** Fuzz target for certificates and private keys in PEM. */
public final class PemTarget implements FuzzTarget {

    private static final List<X509Certificate> CERTIFICATES =
            PemFile.certificates(new TestAuthority("a").certificate());

    /** PEM header and footer, kept out of the seed files so that these don't look like private keys. */
    private static final String BEGIN = "-----BEGIN PRIVATE KEY-----\n";

    private static final String END = "\n-----END PRIVATE KEY-----\n";

    @Override
    public boolean accepts(byte[] input) {
        String text = new String(input, StandardCharsets.US_ASCII);
        String key = text.startsWith(BEGIN) ? text : BEGIN + text + END;
        boolean isPkcs8 = accepts(() -> PemFile.keyOf(key, CERTIFICATES));
        boolean isSec1 = accepts(() -> PemFile.keyOf(key.replace("PRIVATE KEY", "EC PRIVATE KEY"), CERTIFICATES));
        return accepts(() -> PemFile.certificates(text)) || isPkcs8 || isSec1;
    }

    private static boolean accepts(Runnable reader) {
        try {
            reader.run();
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    @Override
    public List<byte[]> seeds() {
        TestAuthority.Leaf leaf = new TestAuthority("a").node("n1");
        String key = leaf.key().replace(BEGIN, "").replace(END.strip(), "").strip();
        return Stream.of(leaf.certificate(), key)
                .map(text -> text.getBytes(StandardCharsets.US_ASCII))
                .toList();
    }
}
