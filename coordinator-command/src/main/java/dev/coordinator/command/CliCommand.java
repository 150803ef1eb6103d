package dev.coordinator.command;

import java.util.concurrent.Callable;

/** Command of coordctl. {@link #call} returns its exit status. */
public abstract class CliCommand implements Callable<Integer> {

    @SuppressWarnings("NullAway.Init") // Set when the command is registered.
    protected CommandContext context;

    public final void setContext(CommandContext context) {
        this.context = context;
    }
}
