package dev.coordinator.client.internal;

import dev.coordinator.v1.CheckInRequest;
import java.util.Optional;
import java.util.regex.Pattern;

/** The site of a client or an agent, as its environment or its connection file names it. */
public final class OwnSite {

    /** Label with which an instance names its site. */
    public static final String LABEL = "site";

    /** Environment variable with the site of this machine. */
    public static final String VARIABLE = "COORDINATOR_SITE";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,63}");

    /** A node rejects a check-in with more. */
    private static final int MAX_LABELS = 16;

    private OwnSite() {}

    /** Returns the check-in with the label of this site, unless it names a site or has no room for another label. */
    public static CheckInRequest labelled(CheckInRequest checkIn, Optional<String> site) {
        return site.isEmpty() || checkIn.containsLabels(LABEL) || checkIn.getLabelsCount() >= MAX_LABELS
                ? checkIn
                : checkIn.toBuilder().putLabels(LABEL, site.get()).build();
    }

    /**
     * Returns the site of the variable, or else that of the file.
     *
     * @param variable the value of {@link #VARIABLE}; empty if it is not set
     * @throws IllegalArgumentException if the name is invalid
     */
    public static Optional<String> of(String variable, Optional<String> ofFile) {
        return variable.isBlank()
                ? ofFile.map(site -> checked("the site in the connection file", site))
                : Optional.of(checked(VARIABLE, variable.strip()));
    }

    private static String checked(String source, String site) {
        if (!NAME.matcher(site).matches()) {
            String shown = site.length() > 63 || Secrets.areIn(site) ? site.length() + " characters" : "'" + site + "'";
            throw new IllegalArgumentException(source + " must be 1 to 63 of [A-Za-z0-9._-], was " + shown);
        }
        return site;
    }
}
