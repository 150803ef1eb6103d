package dev.coordinator.host.install;

import com.google.common.io.Resources;
import dev.coordinator.command.UsageException;
import dev.coordinator.host.install.HostUnit.UnitKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.regex.Pattern;

/** The units of {@code deploy/systemd}, for a host without the package. They are in the jar, and get the path of this coordctl. */
record ShippedUnits(CommandFile command) {

    private static final String USUAL_COMMAND = "/opt/coordinator/bin/coordctl";
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w./+~-]+");

    /** Provider of the file that starts coordctl. */
    @FunctionalInterface
    interface CommandFile {
        Path path() throws IOException;
    }

    static ShippedUnits ofThisProcess() {
        return new ShippedUnits(ShippedUnits::ownCommand);
    }

    String unit(UnitKind kind) throws IOException {
        return resource(kind.template()).replace(USUAL_COMMAND, command.path().toString());
    }

    String needrestartRules() throws IOException {
        return resource("coordinator.conf");
    }

    private static String resource(String name) throws IOException {
        return Resources.toString(Resources.getResource(ShippedUnits.class, name), StandardCharsets.UTF_8);
    }

    /** The single file is its own jar. In the archive, the launch script lies in {@code bin}, beside {@code lib}. */
    private static Path ownCommand() throws IOException {
        Path jar = Path.of(System.getProperty("java.class.path", "")).toRealPath();
        Path command = jar.toString().endsWith(".jar")
                ? jar.resolveSibling("../bin/coordctl").normalize()
                : jar;
        if (!Files.isExecutable(command)
                || !PLAIN_PATH.matcher(command.toString()).matches()) {
            throw unsuitable("it has no launch script with a plain path at " + command);
        }
        requireOnlyRootWrites(command);
        requireOnlyRootWrites(jar);
        return command;
    }

    /** Units run it as root, and as other users. */
    private static void requireOnlyRootWrites(Path file) throws IOException {
        for (Path part = file; part != null; part = part.getParent()) {
            PosixFileAttributes attributes = Files.readAttributes(part, PosixFileAttributes.class);
            Set<PosixFilePermission> permissions = attributes.permissions();
            boolean othersWrite = permissions.contains(PosixFilePermission.OTHERS_WRITE)
                    || (permissions.contains(PosixFilePermission.GROUP_WRITE)
                            && !attributes.group().getName().equals("root"));
            if (othersWrite || !attributes.owner().getName().equals("root")) {
                throw unsuitable("other users than root can change " + part);
            }
            if (!permissions.contains(PosixFilePermission.OTHERS_READ)) {
                throw unsuitable("only root can read " + part);
            }
        }
    }

    private static UsageException unsuitable(String reason) {
        return new UsageException("No unit can run this coordctl, because " + reason + ". Install the package coordctl,"
                + " or the single file: sudo install coordctl /usr/local/bin/");
    }
}
