package dev.coordinator.host.cron;

import dev.coordinator.host.cron.CrontabParser.Dialect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reader of crontabs that may have run before, on this host or on others. A job must keep its name, and all hosts must
 * agree on it: under another name it would lose its record and its pause, and run twice.
 *
 * <p>Releases name some lines differently: those with the comment of a tool, those that begin with a quoted value, and those
 * whose first plain word is a redirection. Such a line takes the name under which the cluster has a job. Only a new job gets the name of this release.
 */
final class CrontabReader implements FollowedCrontab.Reader {

    /** Source of the jobs that exist. */
    @FunctionalInterface
    interface Records {

        /**
         * Returns the pools with this prefix that have a job; empty if this host may not read them.
         *
         * @throws IllegalArgumentException if that is unknown now
         */
        Optional<Set<String>> poolsBelow(String prefix);
    }

    /** @param isFormer whether only earlier releases give that name to a new job */
    private record Candidate(String name, CrontabEntry entry, boolean isFormer) {}

    /**
     * The names that one line may have, each list with the former name first. Hosts of earlier releases can't follow,
     * so that one wins if the cluster has both.
     *
     * @param usual by the convention of {@link JobNaming}
     * @param others by the opposite one
     */
    private record LineNames(List<Candidate> usual, List<Candidate> others) {

        boolean isAmbiguous() {
            return usual.size() + others.size() > 1;
        }

        Candidate among(Predicate<String> exists) {
            return first(usual, exists).or(() -> first(others, exists)).orElse(usual.getLast());
        }

        /** Other hosts may have the job, and to run it twice is worse than to show its former name. */
        Candidate withoutRecords(Predicate<String> isKnownHere) {
            return first(usual, isKnownHere).orElse(usual.getFirst());
        }

        private static Optional<Candidate> first(List<Candidate> candidates, Predicate<String> exists) {
            return candidates.stream().filter(each -> exists.test(each.name())).findFirst();
        }
    }

    /** The ambiguous lines of a file, and the names that the records gave them. */
    private record Choices(List<LineNames> lines, List<Candidate> chosen) {}

    private final Dialect dialect;
    private final JobNaming naming;
    private final Records records;
    private final Supplier<List<String>> earlierPools;
    private final Consumer<String> alerts;

    /** By the prefix of the file's pools. */
    private final Map<String, Choices> choices = new HashMap<>();

    private final Set<String> unusedNames = new HashSet<>();
    private final Set<Boolean> reportedConventions = new HashSet<>();

    /** @param earlierPools those that this host has joined before */
    CrontabReader(
            Dialect dialect,
            JobNaming naming,
            Records records,
            Supplier<List<String>> earlierPools,
            Consumer<String> alerts) {
        this.alerts = alerts;
        this.dialect = dialect;
        this.naming = naming;
        this.records = records;
        this.earlierPools = earlierPools;
    }

    @Override
    public Crontab parse(String text, JobSpecs specs) {
        Set<String> knownHere = earlierPools.get().stream()
                .flatMap(pool -> specs.jobOf(pool).stream())
                .collect(Collectors.toSet());
        Crontab usual = parse(text, naming.usesToolNames(), knownHere);
        boolean hasConventions = naming.isAutomatic() && hasToolNames(text);
        List<LineNames> lines =
                namesOf(usual, hasConventions ? parse(text, !naming.usesToolNames(), knownHere) : usual);
        List<Candidate> chosen = choose(lines, specs.pool(""), knownHere);
        if (hasLostToolName(lines, chosen) && !hasJobWithToolName(lines, specs.pool("")) && naming.noteDerivedName()) {
            return parse(text, specs);
        }
        lines.forEach(line -> line.others().forEach(other -> unusedNames.add(other.name())));
        chosen.forEach(each -> unusedNames.remove(each.name()));

        Map<String, CrontabEntry> jobs = new LinkedHashMap<>();
        chosen.forEach(each -> jobs.put(each.name(), each.entry()));
        List<String> warnings = new ArrayList<>(usual.warnings());
        chosen.stream()
                .filter(each ->
                        each.isFormer() && Crontab.mayNameValue(each.entry().command()))
                .map(CrontabReader::passwordWarning)
                .forEach(warnings::add);
        if (hasConventions) {
            reportRenaming(knownHere);
        }
        if (hasConventions && !naming.usesToolNames()) {
            warnings.add("the jobs keep the names under which they already run, and don't take those of Ansible, Puppet"
                    + " or Chef. To change that, restart all hosts with --tool-names=true");
        }
        return new Crontab(Collections.unmodifiableMap(jobs), List.copyOf(warnings), usual.rejections());
    }

    /** Whether a line of the crontab may have had this name. Only the operator may delete that record. */
    boolean keepsRecordOf(String name) {
        return unusedNames.contains(name);
    }

    /** Whether a line now has a job under a name that wins: a host without the permission {@code read} has read the line later. */
    boolean isOutdated() {
        try {
            return choices.entrySet().stream()
                    .anyMatch(file -> records.poolsBelow(file.getKey())
                            .map(pools -> among(file.getValue().lines(), file.getKey(), pools))
                            .filter(now -> !now.equals(file.getValue().chosen()))
                            .isPresent());
        } catch (IllegalArgumentException unknownNow) {
            return false;
        }
    }

    /** Call it before all files are read again. */
    void forgetChoices() {
        choices.clear();
    }

    private Crontab parse(String text, boolean usesToolNames, Set<String> knownHere) {
        return CrontabParser.parseValidLines(text, dialect.withToolNames(usesToolNames), knownHere::contains);
    }

    /** A name that the usual convention gives to any line is no alternative, so two lines never get the same name. */
    private static List<LineNames> namesOf(Crontab usual, Crontab opposite) {
        Map<Integer, List<Candidate>> others = new HashMap<>();
        opposite.jobs().forEach((name, entry) -> others.put(entry.line(), candidates(name, entry)));
        List<List<Candidate>> usualNames = usual.jobs().entrySet().stream()
                .map(job -> candidates(job.getKey(), job.getValue()).stream()
                        .filter(each -> !each.isFormer() || !usual.jobs().containsKey(each.name()))
                        .toList())
                .toList();
        Set<String> taken =
                usualNames.stream().flatMap(List::stream).map(Candidate::name).collect(Collectors.toSet());
        return usualNames.stream()
                .map(names -> new LineNames(
                        names,
                        others.getOrDefault(names.getFirst().entry().line(), List.of()).stream()
                                .filter(other -> !taken.contains(other.name()))
                                .toList()))
                .toList();
    }

    private static List<Candidate> candidates(String name, CrontabEntry entry) {
        String former = Crontab.formerName(name, entry);
        Candidate present = new Candidate(name, entry, false);
        return former.equals(name) ? List.of(present) : List.of(new Candidate(former, entry, true), present);
    }

    private List<Candidate> choose(List<LineNames> lines, String prefix, Set<String> knownHere) {
        List<LineNames> ambiguous =
                lines.stream().filter(LineNames::isAmbiguous).toList();
        Optional<Set<String>> pools = ambiguous.isEmpty() ? Optional.empty() : records.poolsBelow(prefix);
        if (pools.isEmpty()) {
            choices.remove(prefix);
            return lines.stream()
                    .map(line -> line.withoutRecords(knownHere::contains))
                    .toList();
        }
        choices.put(prefix, new Choices(ambiguous, among(ambiguous, prefix, pools.get())));
        return among(lines, prefix, pools.get());
    }

    private static List<Candidate> among(List<LineNames> lines, String prefix, Set<String> pools) {
        return lines.stream()
                .map(line -> line.among(name -> pools.contains(prefix + name)))
                .toList();
    }

    private static boolean hasLostToolName(List<LineNames> lines, List<Candidate> chosen) {
        for (int at = 0; at < lines.size(); at++) {
            if (lines.get(at).usual().getFirst().entry().givenName().isPresent()
                    && chosen.get(at).entry().givenName().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Then the crontab has run with these names, and a tool has only taken over one of its lines since. */
    private boolean hasJobWithToolName(List<LineNames> lines, String prefix) {
        Set<String> pools = records.poolsBelow(prefix).orElse(Set.of());
        return lines.stream()
                .filter(line -> !line.others().isEmpty())
                .map(line -> line.usual().getFirst())
                .anyMatch(usual -> usual.entry().givenName().isPresent() && pools.contains(prefix + usual.name()));
    }

    private static String passwordWarning(Candidate job) {
        return "line " + job.entry().line() + ": this job has the name that earlier releases gave it, which may contain"
                + " the value of a variable. All readers of the cluster see it. If that is a password, write"
                + " '# name: NAME' above the line, and change the password";
    }

    private void reportRenaming(Set<String> knownHere) {
        boolean uses = naming.usesToolNames();
        if (naming.followsOtherHost()
                && !Collections.disjoint(knownHere, unusedNames)
                && reportedConventions.add(uses)) {
            alerts.accept("Another host runs the jobs " + (uses ? "with" : "without")
                    + " the names of Ansible, Puppet or Chef. This host follows it, so that no job runs twice. The records"
                    + " and pauses under the former names stay, but don't apply. To return to them, restart all hosts with"
                    + " --tool-names=" + !uses + ".");
        }
    }

    private static boolean hasToolNames(String text) {
        return text.lines()
                .flatMap(line -> NameComment.parse(line.strip()).stream())
                .anyMatch(NameComment::isOfTool);
    }
}
