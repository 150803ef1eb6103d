package dev.coordinator.system.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.Schedule;
import dev.coordinator.time.Time;
import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Instance with jobs, with the Java client. {@link JobClient} describes its arguments, and {@link JobJournal} its journal. */
record JournalingMember(String instance, FileOutputStream journal) {

    static void main(String[] arguments) throws IOException, InterruptedException {
        JournalingMember program = new JournalingMember(arguments[1], new FileOutputStream(arguments[3], true));
        Membership membership =
                Coordinator.connect(arguments[2].split(",", -1)).join(Member.of(arguments[0], arguments[1]));
        for (String description : List.of(arguments).subList(4, arguments.length)) {
            String[] fields = description.split(";", -1);
            Schedule when = Schedule.cron(fields[1]).repeatInterrupted(Boolean.parseBoolean(fields[3]));
            membership.schedule(fields[0], when, () -> program.run(fields[0], Long.parseLong(fields[2])));
        }
        membership.whilePrimary(program::work);
        new CountDownLatch(1).await();
    }

    private void work(Epoch epoch) throws IOException, InterruptedException {
        note("WORKING", epoch, "-", 0);
        new CountDownLatch(1).await();
    }

    private void run(String job, long millis) throws IOException {
        JobRun run = JobRun.current();
        long due = run.due().getEpochSecond();
        note("STARTED", run.epoch(), job, due);
        try {
            Time.system().sleep(Duration.ofMillis(millis));
            note("FINISHED", run.epoch(), job, due);
        } catch (InterruptedException mustStop) {
            note("ABORTED", run.epoch(), job, due);
        }
    }

    private void note(String step, Epoch epoch, String job, long due) throws IOException {
        String line = step + " " + System.currentTimeMillis() + " " + instance + " " + epoch.number() + " " + job + " "
                + due + "\n";
        journal.write(line.getBytes(UTF_8));
    }
}
