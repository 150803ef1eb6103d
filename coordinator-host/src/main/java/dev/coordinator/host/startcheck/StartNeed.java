package dev.coordinator.host.startcheck;

import java.util.Optional;

/** Something that a host must have in order to start a program. Equal needs of several jobs are checked once. */
public interface StartNeed {

    /**
     * Says why this host lacks it, without running the program. It may block on a dead file server.
     *
     * @return empty if the host has it, or if that can't be told
     */
    Optional<String> obstacle();

    /** Whether a cheaper look than {@link #obstacle} finds no sign that the host has lost it. It may block too. */
    default boolean looksMet() {
        return false;
    }

    /** What is checked, for people. */
    String subject();

    /** Whether the check may start a process. It is then repeated less often. */
    default boolean isCostly() {
        return false;
    }
}
