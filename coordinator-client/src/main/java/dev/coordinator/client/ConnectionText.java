package dev.coordinator.client;

import dev.coordinator.text.internal.PemBlock;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Text of a connection file, with its lines restored after an editor or a secret store has changed them. */
final class ConnectionText {

    private static final String KEY = "(?:endpoints|urls|token|site|node_sites)[ \\t]*=";
    private static final Pattern CONTENT = Pattern.compile("(?m)^\\h*" + KEY + "|-----BEGIN ");

    /** Shorter than any encoded connection file, and longer than a usual path. */
    private static final int MIN_BASE64 = 256;

    private final String text;

    /**
     * Accepts quotes around everything, Base64, and line ends that are CR, written as {@code \n}, or spaces. Content from
     * a variable has passed no decoder, so it may still have byte-order marks.
     */
    ConnectionText(String given) {
        String lines = decoded(unquoted(given))
                .replace("\uFEFF", "")
                .replace('\r', '\n')
                .strip();
        if (lines.indexOf('\n') < 0) {
            lines = lines.replaceAll("(\\\\r)?\\\\n", "\n");
        }
        if (lines.indexOf('\n') < 0) {
            lines = lines.replaceAll(" (?=" + KEY + "|#|-----BEGIN )", "\n");
        }
        text = lines;
    }

    private static String decoded(String text) {
        String compact = text.replaceAll("\\s", "");
        if (compact.length() < MIN_BASE64) {
            return text;
        }
        try {
            return new String(Base64.getDecoder().decode(compact), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notBase64) {
            return text;
        }
    }

    private static String unquoted(String value) {
        String bare = value.replace('\u00A0', ' ').strip();
        int last = bare.length() - 1;
        boolean isQuoted = last > 0 && bare.charAt(0) == bare.charAt(last) && "\"'".indexOf(bare.charAt(0)) >= 0;
        return isQuoted ? bare.substring(1, last).strip() : bare;
    }

    /** Whether this is a connection file or a part of one, and not a path. */
    boolean isContent() {
        return CONTENT.matcher(text).find();
    }

    /** Returns the value of the first line with this key, without a comment after it; empty if there is none, or it has no value. */
    Optional<String> value(String key) {
        Matcher line = Pattern.compile("(?m)^\\h*" + key + "\\h*=(.*)$").matcher(text);
        String value = line.find() ? unquoted(line.group(1).replaceFirst("(?<=\\S)\\h+#.*", "")) : "";
        return value.isEmpty() ? Optional.empty() : Optional.of(value);
    }

    /** Returns the certificates in PEM format. */
    List<String> certificates() {
        return certificatesIn(text);
    }

    /** Whether a reader of PEM files finds a certificate in this text as it is. */
    static boolean isPem(String text) {
        return !certificatesIn(text).isEmpty();
    }

    private static List<String> certificatesIn(String text) {
        try {
            return PemBlock.all(text).stream()
                    .filter(block -> block.label().equals("CERTIFICATE"))
                    .map(block -> PemBlock.write(block.label(), block.bytes()))
                    .toList();
        } catch (IllegalArgumentException damaged) {
            return List.of();
        }
    }
}
