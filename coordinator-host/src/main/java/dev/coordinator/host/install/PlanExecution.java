package dev.coordinator.host.install;

import dev.coordinator.command.CommandContext;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.host.install.HostPlan.HostStep;
import dev.coordinator.host.service.ErrorCauses;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.util.List;

/** What {@code install} and {@code uninstall} share: the checks of the host, carrying out a plan, and the result. */
record PlanExecution(CommandContext context, boolean isDryRun) {

    @FunctionalInterface
    interface HostChange {
        int run() throws IOException, InterruptedException;
    }

    /** Runs a command, and turns its failures into messages and exit statuses. */
    int attempt(HostChange change) throws InterruptedException {
        context.validateOutputFormat();
        try {
            return change.run();
        } catch (UnsafeServiceException refused) {
            context.printError(describe(refused) + ".");
            return ExitStatus.PRECONDITION.code();
        } catch (IOException e) {
            context.printError(describe(e) + ".");
            return ExitStatus.FAILED.code();
        }
    }

    /** A dry run needs root too: it reads the secret files, and asks root's container engine. */
    void requireRootAndSystemd() throws IOException {
        if (ProcessUser.effectiveId() != (int) Files.getAttribute(context.root(), "unix:uid")) {
            throw new UsageException("This command needs root. Run it with sudo.");
        }
        if (!Files.isDirectory(context.root().resolve("run/systemd/system"))) {
            throw new UsageException(
                    "This host doesn't run systemd. Start 'coordctl run', 'cron' or 'agent' yourself.");
        }
    }

    /** Prints each step before it is taken. */
    void carryOut(List<HostStep> steps) throws IOException {
        for (HostStep step : steps) {
            context.printUnlessJson(step.description());
            try {
                if (!isDryRun) {
                    step.action().run();
                }
            } catch (IOException e) {
                throw new IOException(
                        "The step '" + step.description() + "' has failed: " + describe(e)
                                + ". Correct that, and run the same command again",
                        e);
            }
        }
    }

    /** @param outcome sentences about the state of the host; not shown for a dry run with changes */
    void printResult(HostUnit unit, List<HostStep> steps, JsonObjectBuilder details, String outcome) {
        String text = isDryRun && !steps.isEmpty()
                ? "This was a dry run: nothing was changed."
                : (steps.isEmpty() ? "Nothing to change. " : "") + outcome;
        context.printResult(
                details.with("unit", unit.unit())
                        .with("changed", !steps.isEmpty())
                        .with("dryRun", isDryRun)
                        .with(
                                "steps",
                                steps.stream()
                                        .map(step -> new JsonObjectBuilder()
                                                .with("description", step.description())
                                                .build())
                                        .toList())
                        .build(),
                text.strip());
    }

    /** Java's message for a file is often only its name. */
    private static String describe(IOException e) {
        return e instanceof FileSystemException file && file.getReason() == null
                ? e.getMessage() + ": " + e.getClass().getSimpleName()
                : e.getMessage()
                        + ErrorCauses.withheldFrom(e)
                                .map(errors -> ": " + errors)
                                .orElse("");
    }
}
