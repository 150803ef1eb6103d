package dev.coordinator.server.node.command;

import picocli.CommandLine;

/** Version of this release, from the jar's manifest. */
public final class ServerVersion implements CommandLine.IVersionProvider {

    /** The release; {@code unreleased} in a development build. */
    public static String current() {
        String written = ServerVersion.class.getPackage().getImplementationVersion();
        return written == null ? "unreleased" : written;
    }

    @Override
    public String[] getVersion() {
        return new String[] {"coordinator-server " + current()};
    }
}
