package dev.coordinator.client.internal;

import java.util.List;

/** Listener that runs work of its own, and can name it in the client's warnings about a slow stop. */
public interface NamedWork {

    /** Returns what a stop waits for. Must not block. */
    List<String> unfinishedWork();
}
