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
    public static RequestedBy of(Message request) {
        return new RequestedBy(text(request, "requested_by"), text(request, "comment"));
    }

    public static String text(Message request, String field) {
        return (String) request.getField(request.getDescriptorForType().findFieldByName(field));
    }

    public void validate(FieldViolations violations) {
        violations.requireText("requested_by", requestedBy, MAX_CHARACTERS_OF_NAME);
        violations.requireText("comment", comment, Requester.MAX_CHARACTERS);
    }

    /** Returns the requester to be stored. Must be called on the thread that starts the call. */
    public Requester toRequester() {
        return new Requester(Caller.current().auditName(requestedBy), comment);
    }
}
