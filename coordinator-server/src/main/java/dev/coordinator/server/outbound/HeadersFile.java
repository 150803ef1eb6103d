package dev.coordinator.server.outbound;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parser of a {@code headers_file}: one {@code Name: value} per line. Blank lines and those with a leading # are skipped. */
public final class HeadersFile {

    private static final int MAX_CHARACTERS = 32 << 10;
    private static final Pattern HEADER = Pattern.compile("([A-Za-z0-9!#$%&'*+.^_`|~-]+)[ \\t]*+:[ \\t]*+([ -~\\t]++)");
    private static final Pattern RESERVED = Pattern.compile("(?i)host|connection|content-length|transfer-encoding"
            + "|upgrade|expect|webhook-(id|timestamp|signature)|coordinator-webhook-keys");

    private HeadersFile() {}

    /**
     * Returns the headers by their names, ignoring case.
     *
     * @throws IllegalArgumentException if the text is invalid; the message continues the file's name, and has no value
     */
    public static Map<String, String> parse(String text) {
        if (text.length() > MAX_CHARACTERS) {
            throw new IllegalArgumentException(
                    "must have at most " + MAX_CHARACTERS + " characters, not " + text.length());
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
                continue;
            }
            String place = "line " + (i + 1) + ": ";
            Matcher header = HEADER.matcher(lines.get(i));
            if (!header.matches()) {
                throw new IllegalArgumentException(
                        place + "must be a name, a colon and a value in ASCII, such as Authorization: Bearer TOKEN");
            }
            String name = header.group(1);
            if (RESERVED.matcher(name).matches()) {
                throw new IllegalArgumentException(place + "the node sets " + name + " itself; remove the line");
            }
            if (headers.put(name, header.group(2)) != null) {
                throw new IllegalArgumentException(place + name + " is listed twice");
            }
        }
        if (headers.isEmpty()) {
            throw new IllegalArgumentException("contains no header");
        }
        return headers;
    }
}
