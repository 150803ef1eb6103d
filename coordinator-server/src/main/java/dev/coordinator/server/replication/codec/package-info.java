/**
 * Codecs of everything that is stored in the log and in snapshots, or sent between nodes.
 *
 * <p>The bytes are versioned and stable: one value has one encoding, and every release reads what all earlier
 * releases have written. Only this package uses the generated classes of the log format.
 *
 * <p>The names of the messages are fixed, and some differ from those of the classes:
 * <ul>
 *   <li>{@code SeatState}: {@code Instance}; {@code Profile}: {@code InstanceAttributes}; {@code Occupant}: {@code
 *       IncarnationInfo};
 *   <li>{@code tenure}: {@code LeaseState}; {@code Reign}: {@code LeaseGrant};
 *   <li>{@code Appointment}: {@code ScheduledSwitchover}; {@code Alarm}: {@code DualClaim}; {@code Dispute}: {@code
 * DuplicateId};
 *   <li>{@code Run}: consecutive commands of one kind; {@code Outcome}: {@code CommandResult}; {@code Answer}: {@code
 *       CheckInResult}; {@code Operated}: {@code OperationAccepted}; {@code Refused}: {@code Rejected};
 *   <li>{@code Actor}: {@code Requester}; {@code ImageHeader}: header of a snapshot; {@code Place}: {@code ChangeId};
 *   <li>{@code KeyNews}: {@code KeyUpdate}; {@code OfferedKey}: {@code ProposedKey}.
 * </ul>
 *
 * <p><b>May import</b> {@code signing}, {@code outbox}, {@code cluster} and {@code lease}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>decode is the inverse of encode, and encoding a decoded value returns the same bytes;
 *   <li>bytes that cannot be decoded completely stop the node: nothing is skipped or guessed.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.replication.codec;

import org.jspecify.annotations.NullMarked;
