package dev.coordinator.system.faults;

import dev.coordinator.system.faults.LivenessCase.Victims;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The nodes that play the parts of a {@link LivenessCase}.
 *
 * @param healthy all nodes that don't fail
 * @param longestLog the one of them that is to have the longest log
 */
record LivenessRoles(
        int leader, int subject, List<Integer> victims, List<Integer> healthy, Optional<Integer> longestLog) {

    static LivenessRoles of(LivenessCase tested, List<Integer> all, int leader, int subject) {
        List<Integer> followers = new ArrayList<>(all);
        followers.removeAll(List.of(leader, subject));
        Victims named = tested.victims();
        List<Integer> victims = new ArrayList<>();
        if (named.includeLeader()) {
            victims.add(leader);
        }
        if (named.includeSubject()) {
            victims.add(subject);
        }
        // The leader fails last. Otherwise an election could end with the vote of the second victim.
        while (victims.size() < tested.nodes() / 2) {
            victims.add(followers.remove(/* index */ followers.size() - 1));
        }
        victims.sort((one, other) -> Boolean.compare(one == leader, other == leader));
        return new LivenessRoles(
                leader,
                subject,
                victims,
                all.stream().filter(node -> !victims.contains(node)).toList(),
                switch (tested.longestLog()) {
                    case ANY -> Optional.empty();
                    case SUBJECT -> Optional.of(subject);
                    case FOLLOWER -> Optional.of(followers.get(0));
                });
    }

    /** A healthy node that is neither leader nor subject. If there are several, not the one with the longest log. */
    int bystander() {
        return healthy.stream()
                .filter(node -> node != leader && node != subject)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** The healthy nodes that are to lack the leader's last entries. */
    List<Integer> withShorterLog() {
        return healthy.stream()
                .filter(node -> longestLog.isPresent() && !longestLog.get().equals(node))
                .toList();
    }
}
