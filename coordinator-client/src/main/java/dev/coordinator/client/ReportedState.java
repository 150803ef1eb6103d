package dev.coordinator.client;

import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.WorkReport;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * State that an instance reports to the cluster and that seldom changes. Later check-ins refer to it by a handle.
 *
 * @param unelectableReason why the instance must not be primary; empty if it may be
 * @param audience the resource for which fencing tokens are requested; empty if none. Not covered by the handle
 * @param jobs about its scheduled jobs; empty for most instances
 * @param work about its work; empty for most instances
 */
record ReportedState(
        Member member, Optional<String> unelectableReason, String audience, JobReport jobs, WorkReport work) {

    private static final int MAX_REASON = 256;
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");
    private static final Pattern AUDIENCE = Pattern.compile("[A-Za-z0-9._~:/?#@!$&'()*+,;=%\\[\\]-]{1,256}");

    /** Creates a state without signed tokens. */
    ReportedState(Member member, Optional<String> unelectable) {
        this(member, unelectable, "", JobReport.getDefaultInstance(), WorkReport.getDefaultInstance());
    }

    ReportedState {
        unelectableReason = unelectableReason.map(ReportedState::acceptableReason);
        if (!audience.isEmpty() && !AUDIENCE.matcher(audience).matches()) {
            throw new IllegalArgumentException(
                    "the name of the resource must have 1 to 256 characters that are allowed in a URI, was '" + audience
                            + "'");
        }
    }

    /** Returns a reason as one short line, which every node accepts. It often is the text of an error. */
    static String acceptableReason(String text) {
        String line = UNPRINTABLE
                .matcher(SPACES.matcher(text).replaceAll(" ").strip())
                .replaceAll("?");
        if (line.length() > MAX_REASON) {
            boolean splitsCharacter = Character.isHighSurrogate(line.charAt(MAX_REASON - 1));
            return line.substring(0, splitsCharacter ? MAX_REASON - 1 : MAX_REASON);
        }
        return line.isEmpty() ? "no reason given" : line;
    }

    boolean isUnelectable() {
        return unelectableReason.isPresent();
    }

    ReportedState withMember(Member newMember) {
        return new ReportedState(newMember, unelectableReason, audience, jobs, work);
    }

    ReportedState withUnelectableReason(Optional<String> reason) {
        return new ReportedState(member, reason, audience, jobs, work);
    }

    ReportedState withAudience(String resource) {
        return new ReportedState(member, unelectableReason, resource, jobs, work);
    }

    ReportedState withJobs(JobReport report) {
        return new ReportedState(member, unelectableReason, audience, report, work);
    }

    ReportedState withWork(WorkReport report) {
        return new ReportedState(member, unelectableReason, audience, jobs, report);
    }
}
