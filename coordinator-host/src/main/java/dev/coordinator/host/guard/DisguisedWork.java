package dev.coordinator.host.guard;

import dev.coordinator.time.Time;
import java.util.function.Consumer;

/** Search for work that the guard would take for a daemon, before each start of one program. Not thread-safe. */
public final class DisguisedWork {

    private final TimedInspection inspection;
    private final Consumer<String> reporter;
    private boolean disguisesWork;

    public DisguisedWork(Consumer<String> reporter, Time time) {
        this.inspection = new TimedInspection(time);
        this.reporter = reporter;
    }

    /** Declares that daemons are stopped if the program's work would look like one, and reports when that begins. */
    public ProcessSpec inspect(ProcessSpec program) {
        if (program.daemons() != Daemons.UNDECLARED) {
            return program;
        }
        String text = program.commandText();
        boolean before = disguisesWork;
        disguisesWork = CommandInspection.disguisesWork(text)
                || inspection.resultOf(() -> CommandInspection.disguisesWork(text, program.variableValues()));
        if (disguisesWork && !before) {
            reporter.accept("The command or one of its scripts uses & with setsid -w or su -p. So everything that it"
                    + " starts is stopped with the lease, also a daemon.");
        }
        return disguisesWork ? program.withDaemons(Daemons.STOP) : program;
    }
}
