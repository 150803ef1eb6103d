package dev.coordinator.common.io;

/** Kind of system on which this process runs. Production needs Linux; the others serve for development. */
public enum OperatingSystem {
    LINUX,
    WINDOWS,
    /** For example macOS. */
    OTHER_UNIX;

    public static OperatingSystem current() {
        String name = System.getProperty("os.name", "");
        if (name.equals("Linux")) {
            return LINUX;
        }
        return name.startsWith("Windows") ? WINDOWS : OTHER_UNIX;
    }
}
