package dev.coordinator.host.run;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.host.linux.RunRejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The restarts of a unit of {@code deploy/systemd}, which starts a new coordctl after any exit but 13. A file in its state
 * directory counts the crashes of the program, so that a crash loop slows down and is reported. Another one tells the
 * next coordctl of a failure, because an automatic restart is no repair.
 */
final class UnitRestarts {

    /** A program that fails within this time has crashed at its start. */
    private static final Duration START_TIME = Duration.ofSeconds(5);

    private static final int MAX_CRASHES_IN_A_ROW = 3;

    private static final String LAST_STATUS = "failed-status";

    private final Path file;
    private final int earlierCrashes;
    private final int earlierStatus;

    private UnitRestarts(Path file, int earlierCrashes) {
        this.file = file;
        this.earlierCrashes = earlierCrashes;
        this.earlierStatus = take(file.resolveSibling(LAST_STATUS));
    }

    /** @throws RunRejectedException if this start is to be a pause. The next one tries the program again */
    static UnitRestarts begin(Path stateRoot) {
        Path file = stateRoot.resolve("crashes");
        int crashes = take(file);
        if (crashes >= MAX_CRASHES_IN_A_ROW) {
            write(file, MAX_CRASHES_IN_A_ROW - 1);
            throw new RunRejectedException(
                    ExitStatus.FAILED,
                    "The program keeps failing right after its start. The journal of its unit has its output.");
        }
        return new UnitRestarts(file, crashes);
    }

    Optional<String> earlierFailure() {
        return earlierStatus == 0 ? Optional.empty() : Optional.of("the program has exited with " + earlierStatus);
    }

    /** Returns the exit status for coordctl. No status of the program may prevent the restart. */
    int noteExit(int status, Duration ranFor) {
        if (status != 0) {
            write(file.resolveSibling(LAST_STATUS), status);
        }
        if (status != 0 && ranFor.compareTo(START_TIME) < 0) {
            write(file, earlierCrashes + 1);
        }
        return status == ExitStatus.SUPERSEDED.code() ? ExitStatus.FAILED.code() : status;
    }

    /** A count that can't be removed would pause every start, so it is ignored. */
    private static int take(Path file) {
        try {
            String count = Files.readString(file);
            Files.delete(file);
            return Integer.parseInt(count);
        } catch (IOException | NumberFormatException none) {
            return 0;
        }
    }

    private static void write(Path file, int number) {
        try {
            Files.writeString(file, Integer.toString(number));
        } catch (IOException _) {
            // The unit then restarts without a pause.
        }
    }
}
