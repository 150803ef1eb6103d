package dev.coordinator.host.cron;

import com.google.common.base.Suppliers;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reader of crontabs that may have run before, on this host or on others. A job must keep its name:
 * under another one it would lose its record and its pause.
 *
 * <p>Releases name some lines differently: those with the comment of a tool, those that begin with a quoted value, and those
 * whose first plain word is a redirection. Such a line takes the name under which the cluster has a job. Only a new job gets the name of this release.
 */
final class CrontabReader implements FollowedCrontab.Reader {

    /** @param isFormer whether only earlier releases give that name to a new job */
    private record Candidate(String name, CrontabEntry entry, boolean isFormer) {}

    /**
     * The names that one line may have, each list with the former name first.
     *
     * @param others without the names from tools
     */
    private record LineNames(List<Candidate> usual, List<Candidate> others) {

        /** @param isCertain whether it is known which jobs exist. Otherwise a former name is better than a lost record */
        Candidate among(Predicate<String> exists, BooleanSupplier isCertain) {
            if (usual.size() + others.size() == 1) {
                return usual.getFirst();
            }
            return Stream.concat(usual.stream(), others.stream())
                    .filter(each -> exists.test(each.name()))
                    .findFirst()
                    .orElseGet(() -> isCertain.getAsBoolean() ? usual.getLast() : usual.getFirst());
        }
    }

    private final Dialect dialect;
    private final boolean mayIgnoreToolNames;
    private final Supplier<Optional<Set<String>>> recorded;
    private final Set<String> knownHere;

    /**
     * @param mayIgnoreToolNames whether a line with such a name may keep a derived one
     * @param recorded the names of the jobs that the cluster has; empty if this host may not read them. It throws an
     *     {@link IllegalArgumentException} if they are unknown now
     * @param knownHere the names of the jobs that the state directory has
     */
    CrontabReader(
            Dialect dialect,
            boolean mayIgnoreToolNames,
            Supplier<Optional<Set<String>>> recorded,
            Set<String> knownHere) {
        this.dialect = dialect;
        this.mayIgnoreToolNames = mayIgnoreToolNames;
        this.recorded = recorded;
        this.knownHere = knownHere;
    }

    @Override
    public Crontab parse(String text, JobSpecs specs) {
        Supplier<Optional<Set<String>>> names = Suppliers.memoize(recorded::get); // Most files don't need them.
        Predicate<String> exists = name -> names.get().orElse(knownHere).contains(specs.jobName(name));
        Crontab usual = CrontabParser.parseValidLines(text, dialect, exists);
        Crontab derived = mayIgnoreToolNames && hasToolNames(text)
                ? CrontabParser.parseValidLines(text, dialect.withToolNames(false), exists)
                : usual;
        Map<String, CrontabEntry> jobs = new LinkedHashMap<>();
        List<String> warnings = new ArrayList<>(usual.warnings());
        for (LineNames line : namesOf(usual, derived)) {
            Candidate chosen = line.among(exists, () -> names.get().isPresent());
            jobs.put(chosen.name(), chosen.entry());
            if (chosen.isFormer() && Crontab.mayNameValue(chosen.entry().command())) {
                warnings.add(passwordWarning(chosen));
            }
        }
        return new Crontab(Collections.unmodifiableMap(jobs), List.copyOf(warnings), usual.rejections());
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

    private static String passwordWarning(Candidate job) {
        return "line " + job.entry().line() + ": this job has the name that earlier releases gave it, which may contain"
                + " the value of a variable. All readers of the cluster see it. If that is a password, write"
                + " '# name: NAME' above the line, and change the password";
    }

    private static boolean hasToolNames(String text) {
        return text.lines()
                .flatMap(line -> NameComment.parse(line.strip()).stream())
                .anyMatch(NameComment::isOfTool);
    }
}
