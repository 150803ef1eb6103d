package dev.coordinator.lease.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Parser of TLC's output. */
final class ModelResultTest {

    @Test
    void searchThatTimedOutIsNotComplete() {
        ModelResult modelResult = ModelResult.of("""
                Model checking completed. No error has been found.
                573549 states generated, 44666 distinct states found, 12 states left on queue.
                """);

        assertThat(modelResult.violated()).isEmpty();
        assertThat(modelResult.complete()).isFalse();
    }

    @Test
    void lastCountIsUsed() {
        ModelResult modelResult = ModelResult.of("""
                Progress(9) at 2026-01-01 00:00:00: 15,318 states generated (15,318 s/min), 2,914 distinct states found \
                (2,914 ds/min), 1,624 states left on queue.
                573549 states generated, 44666 distinct states found, 0 states left on queue.
                """);

        assertThat(modelResult.states()).isEqualTo(44_666);
        assertThat(modelResult.complete()).isTrue();
    }

    @Test
    void violationNamesItsPropertyAndItsSteps() {
        ModelResult modelResult = ModelResult.of("""
                Error: Action property S5 is violated.
                Error: The behavior up to this point is:
                State 1: <Initial predicate>
                /\\ now = 0

                State 2: <Tick line 1, col 1 to line 2, col 2 of module Lease>
                /\\ now = 1

                35 states generated, 23 distinct states found, 19 states left on queue.
                """);

        assertThat(modelResult.violated()).contains("S5");
        assertThat(modelResult.steps()).isEqualTo(1);
        assertThat(modelResult.trace()).hasSize(4);
    }

    @Test
    void unreadableModelIsNoResult() {
        assertThatThrownBy(() -> ModelResult.of("***Parse Error***\nError: Parsing or semantic analysis failed.\n"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Parse Error");
    }

    @Test
    void deadlockIsNoResult() {
        assertThatThrownBy(() -> ModelResult.of("""
                        Error: Deadlock reached.
                        35 states generated, 23 distinct states found, 19 states left on queue.
                        """)).isInstanceOf(IllegalStateException.class);
    }
}
