package dev.coordinator.client;

import dev.coordinator.v1.CheckInResponse;

/** Connection to one node. Used on the event loop only. */
interface CheckInConnection {

    /** Sends a request. It gets a response, a failure, or neither. */
    void send(InstanceIncarnation instanceIncarnation, MembershipRequest message, ResponseHandler responseHandler);

    /** Closes the connection. Responses that have not arrived yet are lost. Safe to repeat. */
    void close();

    /**
     * Handler of the responses to requests. Called on the event loop, never from within {@link CheckInConnection#send}.
     */
    interface ResponseHandler {

        void onCheckIn(long seq, CheckInResponse response);

        void onLeft(long seq);

        void onFailure(long seq, RequestFailure requestFailure);
    }
}
