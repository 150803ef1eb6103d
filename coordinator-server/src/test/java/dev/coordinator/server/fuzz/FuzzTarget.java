package dev.coordinator.server.fuzz;

import java.util.List;

/**
 * Decoder of untrusted bytes, and the checks on its result.
 *
 * <p>Every exception is a finding. So a target catches only the one exception by which its decoder rejects input.
 */
public interface FuzzTarget {

    /** Decodes {@code input}, checks the result, and returns whether the input was accepted. */
    boolean accepts(byte[] input) throws Exception;

    /** Valid inputs from our own encoders or written by hand; all must be accepted. The fuzzer starts with them. */
    List<byte[]> seeds() throws Exception;

    /** Reports a finding unless {@code holds}. */
    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
