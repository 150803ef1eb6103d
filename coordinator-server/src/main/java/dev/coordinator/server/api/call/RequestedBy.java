package dev.coordinator.server.api.call;

import com.google.protobuf.Message;
import dev.coordinator.lease.Requester;

/**
 * Requester of a change, as stated in the request. This proves nothing: with access control the audit log also has
 * the principal and the address.
 */
public record RequestedBy(String requestedBy, String comment) {

    /** Leaves room for the address, which {@link Caller#auditName} adds. */
    static final int MAX_CHARACTERS_OF_NAME = 192;

    /**
     * Reads the requester from a request.
     *
     * @param request has the fields requested_by and comment
     */
    public static RequestedBy parse(Message request, FieldViolations violations) {
        RequestedBy stated = new RequestedBy(text(request, "requested_by"), text(request, "comment"));
        violations.requireText("requested_by", stated.requestedBy, MAX_CHARACTERS_OF_NAME);
        violations.requireText("comment", stated.comment, Requester.MAX_CHARACTERS);
        return stated;
    }

    /** Reads the requester as the last field of a request, and ends the call if any field is invalid. */
    public static Requester parseLast(Message request, FieldViolations violations) {
        RequestedBy stated = parse(request, violations);
        violations.throwIfAny();
        return stated.toRequester();
    }

    public static String text(Message request, String field) {
        return (String) request.getField(request.getDescriptorForType().findFieldByName(field));
    }

    /** Returns the requester to be stored. Must be called in the context of the call. */
    public Requester toRequester() {
        return new Requester(Caller.current().auditName(requestedBy), comment);
    }
}
