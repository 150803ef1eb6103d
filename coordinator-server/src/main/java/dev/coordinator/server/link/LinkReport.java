package dev.coordinator.server.link;

import java.time.Duration;
import java.util.List;

/**
 * What a node reports about its links to the others.
 *
 * @param links without those that it has not measured yet
 * @param electionTimeout the one that it uses at present
 * @param isTimeoutFixed whether the operator has set that timeout
 */
public record LinkReport(List<LinkState> links, Duration electionTimeout, boolean isTimeoutFixed) {

    public LinkReport {
        links = List.copyOf(links);
    }

    /** The same report as another node sees it, which has received it some time ago. */
    public LinkReport after(Duration age) {
        return new LinkReport(links.stream().map(link -> link.after(age)).toList(), electionTimeout, isTimeoutFixed);
    }
}
