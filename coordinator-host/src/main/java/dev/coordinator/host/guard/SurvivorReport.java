package dev.coordinator.host.guard;

import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ElectionVeto;
import dev.coordinator.client.internal.job.JobChannel;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.host.linux.ProcessTable.ProcessStat;
import dev.coordinator.v1.HostProblemKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Report of processes that KILL doesn't end, for the log and as a finding in the cluster. */
public final class SurvivorReport {

    private final Membership membership;
    private final ElectionVeto veto;
    private final Consumer<String> alerts;
    private final Map<GuardedProcess, String> reported = new LinkedHashMap<>();

    public SurvivorReport(Membership membership, Consumer<String> alerts) {
        this.membership = membership;
        this.veto = ElectionVeto.of(membership);
        this.alerts = alerts;
    }

    public boolean isEmpty() {
        return reported.isEmpty();
    }

    /** Reports the processes of a program that should be dead by now, once. */
    public void add(GuardedProcess program) {
        if (reported.containsKey(program)) {
            return;
        }
        if (program.service().isPresent()) {
            addService(program, program.service().get().whyNotEnded());
        } else {
            program.survivors().stream().findFirst().ifPresent(survivor -> addProcess(program, survivor));
        }
    }

    private void addProcess(GuardedProcess program, ProcessStat survivor) {
        String text = "process " + survivor.id() + " (" + SanitizedText.of(survivor.name()) + ") can't be stopped: "
                + reason(survivor);
        reported.put(program, text);
        publish();
        alerts.accept("The " + text + ". The lease is not released until it has ended.");
    }

    /** While systemd hangs, the proof never comes. This instance would renew its lease for ever, with no service. */
    private void addService(GuardedProcess program, String text) {
        reported.put(program, text);
        publish();
        veto.setVeto(Optional.of(text));
        alerts.accept("The lease is left to expire, because " + text + ".");
    }

    /** Withdraws the report about a program whose processes have ended. */
    public void remove(GuardedProcess program) {
        if (reported.remove(program) != null) {
            publish();
            if (program.service().isPresent()) {
                veto.setVeto(Optional.empty());
            }
            alerts.accept("The processes that could not be stopped have ended.");
        }
    }

    private static String reason(ProcessStat survivor) {
        try {
            UserPrincipal owner = Files.getOwner(survivor.file(""));
            UserPrincipal self = Files.getOwner(Path.of("/proc/self"));
            if (!owner.equals(self) && survivor.state() != 'D') {
                return "it runs as " + owner.getName() + ", and coordctl as " + self.getName();
            }
        } catch (IOException ended) {
            return "it has survived KILL";
        }
        return "it has survived KILL, and may wait for a disk or a network file system";
    }

    private void publish() {
        JobChannel.of(membership)
                .setProblems(HostProblemKind.HOST_PROBLEM_KIND_PROCESS_SURVIVES, List.copyOf(reported.values()));
    }
}
