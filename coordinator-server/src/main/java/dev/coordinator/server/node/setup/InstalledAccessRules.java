package dev.coordinator.server.node.setup;

import dev.coordinator.common.text.NodeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * The access file that {@code install} writes. Its first line has the revision of the node file and a checksum of the
 * rest, by which a later {@code install} recognizes an older node file, and rules that the operator has edited.
 */
final class InstalledAccessRules {

    private static final String HEADING = "# Installed from a node file: revision %s, checksum %s\n";
    private static final Pattern HEADING_PATTERN = Pattern.compile(HEADING.formatted("([0-9]{1,9})", "([0-9a-f]+)"));

    private InstalledAccessRules() {}

    static String text(NodeFile file) {
        return HEADING.formatted(file.revision(), checksum(file.access())) + file.access();
    }

    /** The revision of the node file from which these rules were installed; 0 if it is unknown. */
    static int revision(Path rules) throws IOException {
        Matcher heading = HEADING_PATTERN.matcher(read(rules));
        return heading.lookingAt() ? Integer.parseInt(heading.group(1)) : 0;
    }

    /** Whether the file exists, and is not as {@code install} wrote it. */
    static boolean isEdited(Path rules) throws IOException {
        String text = read(rules);
        Matcher heading = HEADING_PATTERN.matcher(text);
        return Files.exists(rules)
                && !(heading.lookingAt() && heading.group(2).equals(checksum(text.substring(heading.end()))));
    }

    private static String read(Path rules) throws IOException {
        return Files.exists(rules) ? new String(Files.readAllBytes(rules), StandardCharsets.UTF_8) : "";
    }

    private static String checksum(String text) {
        CRC32 sum = new CRC32();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(sum.getValue());
    }
}
