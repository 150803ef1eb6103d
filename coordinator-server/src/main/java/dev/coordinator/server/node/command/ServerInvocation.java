package dev.coordinator.server.node.command;

import dev.coordinator.time.Time;
import java.util.Map;

/**
 * One call of {@code coordinator-server}, as its subcommands see it. They take the time and the environment from it:
 * picocli creates them, so they have no constructor parameters.
 */
public interface ServerInvocation {

    Time time();

    /** The variables of the environment. */
    Map<String, String> environment();
}
