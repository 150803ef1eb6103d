package dev.coordinator.client.internal.job;

import com.google.common.base.Strings;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.JobRecord.RunResult;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Records of the jobs that have no checkpoint of their own, during one term. They are kept in memory. One checkpoint has
 * what the next primary needs of each; {@code docs/reference/job-records.md} defines its text. Thread-safe.
 */
final class SharedRecords {

    static final String CHECKPOINT = "job-times";
    static final int BYTES_PER_JOB = 14;

    private static final Pattern ENTRY = Pattern.compile("([0-9a-z]{6})([NRE])([0-9a-z]{7})");
    private static final int RADIX = 36;

    private final Membership membership;
    private final Epoch epoch;
    private final boolean isStored;
    /** By name, because a bean that is created again has a new definition. */
    private final Map<String, KeptRecord> records = new LinkedHashMap<>();

    private record KeptRecord(JobDefinition job, String text) {}

    /** @param isStored false if the records end with the term */
    SharedRecords(Membership membership, Epoch epoch, boolean isStored) {
        this.membership = membership;
        this.epoch = epoch;
        this.isStored = isStored;
    }

    /** Returns the record of the job in the text of the checkpoint. */
    static Optional<JobRecord> find(JobDefinition job, String text) {
        for (Matcher entry = ENTRY.matcher(text); entry.find(); ) {
            if (entry.group(1).equals(key(job))) {
                long time = Long.parseLong(entry.group(3), RADIX);
                RunResult result = entry.group(2).equals("R") ? RunResult.RUNNING : RunResult.OK;
                return Optional.of(
                        entry.group(2).equals("N")
                                ? JobRecord.waitingFor(time)
                                : JobRecord.waitingFor(job.schedule().after(time))
                                        .withRun(time, result, 0));
            }
        }
        return Optional.empty();
    }

    /** Returns how many records in the text of the checkpoint belong to none of the jobs. */
    static long countOthers(List<JobDefinition> jobs, String text) {
        Set<String> keys = jobs.stream().map(SharedRecords::key).collect(Collectors.toSet());
        return ENTRY.matcher(text)
                .results()
                .filter(entry -> !keys.contains(entry.group(1)))
                .count();
    }

    synchronized void put(JobDefinition job, String record) {
        records.put(job.name(), new KeptRecord(job, record));
    }

    synchronized boolean has(JobDefinition job) {
        return records.containsKey(job.name());
    }

    private Optional<String> recordOf(JobDefinition job) {
        return Optional.ofNullable(records.get(job.name())).map(KeptRecord::text);
    }

    /** Returns the value of the checkpoint. */
    synchronized String text() {
        return records.values().stream()
                .flatMap(each -> JobRecord.parse(each.text()).map(record -> entry(each.job(), record)).stream())
                .collect(Collectors.joining());
    }

    private static String entry(JobDefinition job, JobRecord record) {
        JobRecord.LastRun run = record.run();
        if (run.result() == RunResult.RUNNING) {
            return key(job) + "R" + digits(run.due(), 7);
        }
        boolean followsRun = run.result() != RunResult.NONE && job.schedule().after(run.due()) == record.next();
        return key(job) + (followsRun ? "E" + digits(run.due(), 7) : "N" + digits(record.next(), 7));
    }

    private static String key(JobDefinition job) {
        return digits(job.name().hashCode() & Integer.MAX_VALUE, 6);
    }

    private static String digits(long number, int length) {
        return Strings.padStart(Long.toString(number, RADIX), length, '0');
    }

    /** Returns the membership as the {@link JobRunner} of this job sees it: with a checkpoint for its record. */
    @SuppressWarnings("unchecked")
    Membership viewOf(JobDefinition job) {
        return (Membership) Proxy.newProxyInstance(
                Membership.class.getClassLoader(),
                new Class<?>[] {Membership.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "checkpoints" -> read(job);
                    case "writeCheckpointsAsync" -> write(job, (Map<String, String>) arguments[1]);
                    default -> method.invoke(membership, arguments);
                });
    }

    private synchronized Checkpoints read(JobDefinition job) {
        Map<String, String> values = new HashMap<>(membership.checkpoints(epoch).values());
        values.compute(job.checkpoint(), (name, stored) -> recordOf(job).orElse(null));
        return new Checkpoints(values, false);
    }

    /** The lock keeps the writes of all jobs in the order of their texts. */
    private synchronized CompletableFuture<Void> write(JobDefinition job, Map<String, String> values) {
        Map<String, String> sent = new HashMap<>(values);
        String before = recordOf(job).orElse("");
        put(job, Objects.requireNonNullElse(sent.remove(job.checkpoint()), before));
        if (isStored) {
            sent.put(CHECKPOINT, text());
        }
        if (sent.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return membership.writeCheckpointsAsync(epoch, sent).whenComplete((confirmed, failure) -> {
            if (failure != null) {
                put(job, before);
            }
        });
    }
}
