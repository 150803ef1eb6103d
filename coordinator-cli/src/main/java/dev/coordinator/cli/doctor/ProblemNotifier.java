package dev.coordinator.cli.doctor;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Notifier that tells the operator when the set of problems has changed. A file has the set that was last delivered. */
record ProblemNotifier(Path stateFile, ReportDelivery delivery, Time time) {

    /** Longer than an election or a handover takes. */
    private static final Duration PAUSE = Duration.ofSeconds(15);

    /** Problems that keep changing are delivered all the same. */
    private static final int MAX_LOOKS = 4;

    /**
     * Result of one look.
     *
     * @param hasQuorum counts as a change, because one check reports both a quorum at risk and a lost one
     */
    record Diagnosis(DoctorReport report, boolean hasQuorum) {

        /**
         * Empty if all is well. It leaves out the texts, whose times change while a problem stays. It has the number of a
         * problem's parts, so that one container doesn't hide the next.
         */
        String identity() {
            return (hasQuorum ? "" : "no quorum\n")
                    + report.onlyProblems().entries().stream()
                            .map(entry -> entry.check() + " " + entry.finding().subject()
                                    + (entry.parts() > 1 ? " " + entry.parts() : "") + "\n")
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining());
        }
    }

    /** Way to the operator. */
    interface ReportDelivery {
        void deliver(DoctorReport report) throws IOException, InterruptedException;
    }

    /**
     * Delivers a change that two looks in a row have found, and returns the last report.
     *
     * @throws IOException if that has failed, so that the next run tries again
     */
    DoctorReport run(Supplier<Diagnosis> look) throws IOException, InterruptedException {
        String delivered = readDelivered();
        String previous = delivered;
        Diagnosis latest = look.get();
        for (int looks = 1; looks < MAX_LOOKS && !latest.identity().equals(previous); looks++) {
            previous = latest.identity();
            time.sleep(PAUSE);
            latest = look.get();
        }
        if (!latest.identity().equals(delivered)) {
            // The delivery comes first, because the problem may be a full disk.
            delivery.deliver(latest.report());
            writeDelivered(latest.identity());
        }
        return latest.report();
    }

    private String readDelivered() throws IOException {
        try {
            return new String(Files.readAllBytes(stateFile), StandardCharsets.UTF_8);
        } catch (NoSuchFileException firstRun) {
            return "";
        } catch (IOException e) {
            throw new IOException("--state-file can't be read: " + e, e);
        }
    }

    private void writeDelivered(String identity) throws IOException {
        try {
            DurableFiles.writeAtomically(stateFile, identity.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IOException("--state-file can't be written: " + e, e);
        }
    }
}
