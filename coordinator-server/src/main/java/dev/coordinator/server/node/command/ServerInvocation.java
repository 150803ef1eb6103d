package dev.coordinator.server.node.command;

import dev.coordinator.time.Time;
import java.util.Map;
import picocli.CommandLine;

/**
 * One call of {@code coordinator-server}, as its subcommands see it. They take the time and the environment from it:
 * picocli creates them, so they have no constructor parameters.
 */
public interface ServerInvocation {

    Time time();

    /** The variables of the environment. */
    Map<String, String> environment();

    static Time timeOf(CommandLine.Model.CommandSpec command) {
        return ((ServerInvocation) command.root().userObject()).time();
    }

    static Map<String, String> environmentOf(CommandLine.Model.CommandSpec command) {
        return ((ServerInvocation) command.root().userObject()).environment();
    }
}
