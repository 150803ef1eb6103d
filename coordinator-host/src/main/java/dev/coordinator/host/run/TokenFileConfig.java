package dev.coordinator.host.run;

import java.nio.file.Path;

/** Resource for which fencing tokens are signed, and the file in which the program finds them. */
record TokenFileConfig(String resource, Path file) {}
