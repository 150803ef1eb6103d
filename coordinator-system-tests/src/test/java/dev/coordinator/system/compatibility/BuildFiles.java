package dev.coordinator.system.compatibility;

import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The root POM of this checkout. */
final class BuildFiles {

    static final Path ROOT = ServerProcess.THIS_RELEASE;
    static final String VERSION = property("version");

    private BuildFiles() {}

    /** Returns the text of the first element with this name in the root POM. */
    static String property(String name) {
        try {
            Matcher element = Pattern.compile("<" + Pattern.quote(name) + ">([^<]+)<")
                    .matcher(Files.readString(ROOT.resolve("pom.xml")));
            if (!element.find()) {
                throw new IllegalArgumentException("the root POM has no " + name);
            }
            return element.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
