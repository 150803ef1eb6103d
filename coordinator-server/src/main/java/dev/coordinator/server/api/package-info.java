/**
 * API of a node over gRPC and HTTP: converts requests to commands, results to responses, and failures to errors.
 *
 * <p>Nothing here decides. A request is fully validated before it becomes a command; an error says whether a retry is
 * safe. Check-ins, sessions and watches run on event loops, and never block. Each call of an operator has a virtual
 * thread, see {@code BlockingCalls}.
 *
 * <p>A gRPC call passes {@code GrpcLimits}, {@code MessageParsing} and {@code AuthInterceptor} before its service. Each
 * can end it, see {@code EndableCall}.
 *
 * <p>This package only assembles those below it, in {@code ApiServer}. Each of them answers one question, and none
 * imports this one.
 *
 * <p><b>May import</b> all packages except {@code raft}, {@code metrics} and {@code node}, and the gateway. Only this
 * package uses the gRPC library.
 */
@NullMarked
package dev.coordinator.server.api;

import org.jspecify.annotations.NullMarked;
