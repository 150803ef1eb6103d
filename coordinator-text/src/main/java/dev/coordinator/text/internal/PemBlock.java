package dev.coordinator.text.internal;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Block of a PEM file, from {@code -----BEGIN label-----} to {@code -----END label-----}.
 *
 * @param body text between the two lines
 */
public record PemBlock(String label, String body) {

    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";
    private static final int MAX_LABEL = 40;
    private static final int LINE = 64;

    /**
     * All blocks of {@code text}, in order. Text between the blocks is ignored.
     *
     * @throws IllegalArgumentException if a block is incomplete; the message continues the file's name
     */
    public static List<PemBlock> all(String text) {
        List<PemBlock> blocks = new ArrayList<>();
        int begin = text.indexOf(BEGIN);
        while (begin >= 0) {
            int labelEnd = text.indexOf(DASHES, begin + BEGIN.length());
            if (labelEnd < 0 || labelEnd - begin - BEGIN.length() > MAX_LABEL) {
                throw new IllegalArgumentException("is damaged: a line with " + BEGIN.strip() + " is incomplete");
            }
            String label = text.substring(begin + BEGIN.length(), labelEnd);
            int bodyBegin = labelEnd + DASHES.length();
            int bodyEnd = text.indexOf(DASHES, bodyBegin);
            String end = DASHES + "END " + label + DASHES;
            if (bodyEnd < 0 || !text.startsWith(end, bodyEnd)) {
                throw new IllegalArgumentException(
                        "is damaged: block " + (blocks.size() + 1) + ", " + label + ", has no END line");
            }
            blocks.add(new PemBlock(label, text.substring(bodyBegin, bodyEnd)));
            begin = text.indexOf(BEGIN, bodyEnd + end.length());
        }
        return blocks;
    }

    /** The text of a block as openssl writes it: lines of 64 characters, each with a line feed. */
    public static String write(String label, byte[] content) {
        return BEGIN + label + DASHES + "\n"
                + Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(content) + "\n"
                + DASHES + "END " + label + DASHES + "\n";
    }

    /** Whether reading it requires a password, in the newer or the older format of openssl. */
    public boolean isEncrypted() {
        return label.startsWith("ENCRYPTED ") || body.contains("Proc-Type: 4,ENCRYPTED");
    }

    /**
     * Decoded content.
     *
     * @throws IllegalArgumentException if it is not Base64; the message continues the file's name
     */
    public byte[] bytes() {
        try {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is damaged: the text below BEGIN " + label + " is not Base64", e);
        }
    }

    /** Without the content, which may be secret. */
    @Override
    public String toString() {
        return "PemBlock[" + label + "]";
    }
}
