package dev.coordinator.job.internal;

import java.util.regex.Pattern;

/** Names of jobs, and the prefixes of their checkpoints. */
public final class JobNames {

    public static final String RECORD = "job/";
    public static final String RUN = "job-run/";
    public static final String PAUSE = "job-pause/";
    public static final String RESUME = "job-resume/";

    /** The checkpoint of {@link SharedTimes}. */
    public static final String SHARED_TIMES = "job-times";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:-]{1,64}");

    private JobNames() {}

    public static boolean isValid(String job) {
        return NAME.matcher(job).matches();
    }
}
