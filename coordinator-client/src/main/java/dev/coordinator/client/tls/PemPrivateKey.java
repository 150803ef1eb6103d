package dev.coordinator.client.tls;

import dev.coordinator.client.tls.PemFileContents.PemCertificates;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reader of an unencrypted private key in PEM: PKCS#8, PKCS#1 or SEC1. */
final class PemPrivateKey {

    private static final Pattern PKCS8 = PemCertificates.block("PRIVATE KEY");
    private static final Pattern WITHOUT_ALGORITHM = PemCertificates.block("(?:RSA|EC) PRIVATE KEY");

    private static final byte INTEGER = 0x02;
    private static final byte OCTET_STRING = 0x04;
    private static final byte SEQUENCE = 0x30;

    /** A first byte of a length from this value on counts the bytes that follow. */
    private static final int COUNTED = 0x80;

    private PemPrivateKey() {}

    /**
     * The key in PKCS#8, the only format that Java reads; empty if the text contains none.
     *
     * @param publicKey of the certificate. Its encoding begins with the algorithm, which the other formats lack
     */
    static Optional<byte[]> pkcs8(String text, PublicKey publicKey) {
        Matcher complete = PKCS8.matcher(text);
        if (complete.find()) {
            return Optional.of(PemCertificates.bytes(complete.group(1)));
        }
        Matcher bare = WITHOUT_ALGORITHM.matcher(text);
        if (!bare.find()) {
            return Optional.empty();
        }
        byte[] info = publicKey.getEncoded();
        int algorithmAt = 2 + Math.max(0, Byte.toUnsignedInt(info[1]) - COUNTED);
        ByteArrayOutputStream fields = new ByteArrayOutputStream();
        fields.writeBytes(element(INTEGER, new byte[] {0}));
        fields.write(info, algorithmAt, 2 + info[algorithmAt + 1]);
        fields.writeBytes(element(OCTET_STRING, PemCertificates.bytes(bare.group(1))));
        return Optional.of(element(SEQUENCE, fields.toByteArray()));
    }

    /** DER encoding of a content of less than 64 KiB. */
    private static byte[] element(byte tag, byte[] content) {
        ByteBuffer out = ByteBuffer.allocate(4 + content.length).put(tag);
        if (content.length > 0xff) {
            out.put((byte) (COUNTED + 2)).put((byte) (content.length >> Byte.SIZE));
        } else if (content.length >= COUNTED) {
            out.put((byte) (COUNTED + 1));
        }
        out.put((byte) content.length).put(content);
        return Arrays.copyOf(out.array(), out.position());
    }
}
