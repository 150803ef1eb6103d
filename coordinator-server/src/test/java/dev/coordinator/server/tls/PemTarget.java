package dev.coordinator.server.tls;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.fuzz.FuzzTarget;
import dev.coordinator.server.tls.TlsFiles.ConfiguredFile;
import dev.coordinator.server.tls.TlsMaterial.PemParser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Fuzz target for certificates and private keys in PEM. */
public final class PemTarget implements FuzzTarget {

    private static final ConfiguredFile FILE = new ConfiguredFile("api.tls.certificate", Path.of("f"));

    /** PEM header and footer, kept out of the seed files so that these don't look like private keys. */
    private static final String BEGIN = "-----BEGIN PRIVATE KEY-----\n";

    private static final String END = "\n-----END PRIVATE KEY-----\n";

    @Override
    public boolean accepts(byte[] input) {
        String text = new String(input, StandardCharsets.US_ASCII);
        String key = text.startsWith(BEGIN) ? text : BEGIN + text + END;
        boolean isKey = accepts(() -> PemParser.parsePrivateKey(FILE, key, Set.of("EC")));
        return accepts(() -> PemParser.parseCertificates(FILE, text)) || isKey;
    }

    @FunctionalInterface
    private interface Reader {
        Object read() throws ConfigurationException;
    }

    private static boolean accepts(Reader reader) {
        try {
            reader.read();
            return true;
        } catch (ConfigurationException refused) {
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
