package dev.coordinator.cli.bundle;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Contents of a bundle, and a list of what was omitted. Size-limited; secrets are removed from every text that is
 * added.
 */
final class BundleContents {

    static final int MAX_FILE_BYTES = 4 * 1024 * 1024;
    static final int MAX_BYTES = 32 * 1024 * 1024;

    private final Map<String, byte[]> files = new LinkedHashMap<>();
    private final List<String> described = new ArrayList<>();
    private final List<String> omitted = new ArrayList<>();
    private int size;

    /** Adds a text, or only its beginning if it is too long. */
    void add(String name, String about, String text) {
        byte[] whole = SecretRedactor.redact(text).getBytes(StandardCharsets.UTF_8);
        int room = Math.min(MAX_FILE_BYTES, MAX_BYTES - size);
        if (room <= 0) {
            omit(name + ": the bundle is full");
            return;
        }
        if (whole.length > room) {
            omit(name + ": only its first " + room + " of " + whole.length + " bytes are included");
            whole = Arrays.copyOf(whole, room);
        }
        size += whole.length;
        files.put(name, whole);
        described.add(name + "\n    " + about);
    }

    /** Records what is missing, and why. */
    void omit(String what) {
        omitted.add(what);
    }

    List<String> omitted() {
        return List.copyOf(omitted);
    }

    /** Creates the zip archive, with a README first. */
    byte[] zipped(String title, Instant time) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            put(zip, "README.txt", readme(title).getBytes(StandardCharsets.UTF_8), time);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                put(zip, file.getKey(), file.getValue(), time);
            }
        }
        return bytes.toByteArray();
    }

    private static void put(ZipOutputStream zip, String name, byte[] content, Instant time) throws IOException {
        ZipEntry entry = new ZipEntry(name);
        entry.setTime(time.toEpochMilli());
        zip.putNextEntry(entry);
        zip.write(content);
        zip.closeEntry();
    }

    private String readme(String title) {
        List<String> lines = new ArrayList<>(List.of(title, "", "Content:", ""));
        lines.addAll(described);
        lines.addAll(List.of(
                "",
                "Not included:",
                "",
                "- values with names like those of secrets, replaced by " + SecretRedactor.MARK,
                "- histories and instances of pools without problems"));
        omitted.forEach(what -> lines.add("- " + what));
        lines.addAll(List.of(
                "",
                "Names, addresses and labels of instances are included as they reported them. Check the files before",
                "you send them to others.",
                ""));
        return String.join("\n", lines);
    }

    /**
     * Redaction of secrets in text, by the names that precede them.
     *
     * <p>Recognizes YAML, JSON, {@code key=value} and headers. After such a name the rest of the line is removed, and the
     * more deeply indented lines that follow. In URLs it removes the user information, and for HTTP everything after
     * the host. It removes too much rather than too little, but a secret under an unsuspicious name remains.
     */
    static final class SecretRedactor {

        static final String MARK = "(redacted)";

        /**
         * Names of secrets. Every repetition is bounded, because a line may be megabytes long. The kind of a credential
         * in the audit log is no secret.
         */
        private static final Pattern SECRET = Pattern.compile(
                "(?i)(?!credential=(?:token|jwt|certificate|socket|anonymous|-)\\s)(?:secret|passw|passphrase|pwd|token|credential|private|api[_-]?key|authorization|cookie)"
                        + "[\\w.-]{0,64}[\"']?\\s{0,8}[:=]");

        /**
         * User information in a URL, up to the last @: a password may contain an @ or a slash. It may also be a single
         * token without a name.
         */
        private static final Pattern USER_INFO = Pattern.compile("://[^\\s\"]{1,1024}@");

        /**
         * Everything after the host: the URL may be the only secret by which a webhook receiver authenticates its
         * callers.
         */
        private static final Pattern BEHIND_HOST =
                Pattern.compile("(?i)(https?://[^\\s\"/?#]{1,1024}[/?#])[^\\s\"]*[^\\s\"']");

        private static final Pattern PEM = Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----");

        private SecretRedactor() {}

        static String redact(String text) {
            List<String> kept = new ArrayList<>();
            int redactedAt = Integer.MAX_VALUE;
            boolean withinKey = false;
            for (String line : text.split("\n", -1)) {
                withinKey |= PEM.matcher(line).find();
                if (withinKey) {
                    kept.add(MARK);
                    withinKey = !line.contains("-----END");
                } else if (line.isBlank() || !isPartOf(redactedAt, line)) {
                    String anonymous = USER_INFO.matcher(line).replaceAll("://" + MARK + "@");
                    Matcher secret = SECRET.matcher(anonymous);
                    boolean found = secret.find();
                    redactedAt = found && opensBlock(anonymous.substring(secret.end()))
                            ? indentation(line)
                            : line.isBlank() && redactedAt != Integer.MAX_VALUE ? redactedAt : Integer.MAX_VALUE;
                    kept.add(BEHIND_HOST
                            .matcher(found ? redacted(anonymous, secret) : anonymous)
                            .replaceAll("$1" + MARK));
                }
            }
            return String.join("\n", kept);
        }

        /** Whether the line belongs to the removed block. YAML allows a list at the indentation of its key. */
        private static boolean isPartOf(int redactedAt, String line) {
            int at = indentation(line);
            return at > redactedAt || (at == redactedAt && line.startsWith("- ", at));
        }

        /** Whether the value follows on the next lines. */
        private static boolean opensBlock(String value) {
            return value.isBlank() || value.strip().matches("[|>][-+0-9]*|[\\[{]");
        }

        private static String redacted(String line, Matcher secret) {
            boolean json = secret.group().contains("\"");
            return line.substring(0, secret.end())
                    + (json ? " \"" + MARK + "\"" : " " + MARK)
                    + (json && line.stripTrailing().endsWith(",") ? "," : "");
        }

        private static int indentation(String line) {
            return line.length() - line.stripLeading().length();
        }
    }
}
