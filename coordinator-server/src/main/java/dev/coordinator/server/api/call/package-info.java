/**
 * What all services share: the caller, the validation of fields, errors and the response.
 *
 * <p>A call that changes something reaches the log through {@code CommandDispatcher}. A call that reads reaches the
 * state through {@code QueryExecutor}. Operators' calls wait for both, on the virtual threads of {@code BlockingCalls}.
 */
@NullMarked
package dev.coordinator.server.api.call;

import org.jspecify.annotations.NullMarked;
