package dev.coordinator.client;

import java.util.List;

/** Application with two wrapped jobs that does only what a test commands. clients/conformance/README.md has the protocol. */
interface WrapperDriver extends AutoCloseable {

    /** Returns the events that follow from the command, when no thread of the client can continue. */
    List<String> perform(String command);

    /** Whether a job can continue, and return, while an inner call runs. */
    boolean hasAsynchronousCalls();

    @Override
    void close();
}
