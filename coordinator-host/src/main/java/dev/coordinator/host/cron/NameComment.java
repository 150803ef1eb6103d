package dev.coordinator.host.cron;

import com.google.common.base.CharMatcher;
import dev.coordinator.job.internal.JobNames;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Comment that names the job below it: {@code # name: NAME}, or what Ansible, Puppet and Chef write there.
 *
 * @param text the name as it stands in the comment
 */
record NameComment(String text, boolean isOfTool) {

    private static final Pattern OWN = Pattern.compile("(?s)#\\h*(?i:name):(.*)");
    private static final Pattern OF_TOOL = Pattern.compile("(?s)#\\h*(?:Ansible|Puppet Name|Chef Name):(.*)");

    /** Leaves room for a hyphen and a digest in the 64 characters of a name. */
    private static final int MAX_STEM = 55;

    static Optional<NameComment> parse(String line) {
        Matcher own = OWN.matcher(line);
        if (own.matches()) {
            return Optional.of(new NameComment(trimmed(own.group(1)), false));
        }
        Matcher ofTool = OF_TOOL.matcher(line);
        // Ansible writes "None" for a job without a name.
        return ofTool.matches() && !trimmed(ofTool.group(1)).matches("|None")
                ? Optional.of(new NameComment(trimmed(ofTool.group(1)), true))
                : Optional.empty();
    }

    private static String trimmed(String text) {
        return CharMatcher.whitespace().trimFrom(text);
    }

    /**
     * Returns the name of the job; empty if the comment is prose. A tool allows any text: its spaces become hyphens, and
     * a digest stands for whatever else a name can't contain.
     */
    Optional<String> jobName() {
        if (!isOfTool) {
            return JobNames.isValid(text) ? Optional.of(text) : Optional.empty();
        }
        String hyphenated = text.replaceAll("\\h+", "-");
        if (JobNames.isValid(hyphenated)) {
            return Optional.of(hyphenated);
        }
        String stem = CharMatcher.is('-').trimFrom(hyphenated.replaceAll("[^A-Za-z0-9._:]+", "-"));
        return Optional.of((stem.isEmpty() ? "job" : stem.substring(0, Math.min(stem.length(), MAX_STEM))) + "-"
                + Crontab.digest(text));
    }
}
