package dev.coordinator.client;

import dev.coordinator.client.MembershipRequest.InstanceRun;
import dev.coordinator.v1.CheckInResponse;

/** Connection to one node. Used on the event loop only. */
interface CheckInConnection {

    /** Sends a request. It gets a response, a failure, or neither. */
    void send(InstanceRun instanceRun, MembershipRequest message, ResponseHandler responseHandler);

    /** Closes the connection. Responses that have not arrived yet are lost. Safe to repeat. */
    void close();

    /** Listener for events of a connection, called on the event loop. */
    interface ConnectionListener {

        /** A response arrived, so the connection works. */
        void responseReceived(CheckInConnection connection);

        /** The connection can't be used any more. */
        void connectionFailed(CheckInConnection connection, FailureKind failureKind, String reason);

        void tlsFailed(String problem);

        /** The node requests an instance to check in now. */
        void nudgeReceived(String pool, String instanceId);
    }

    /** Reason why a connection can't be used any more. */
    enum FailureKind {
        /** The node can't be reached, or has closed the connection. */
        UNREACHABLE,
        /** The node doesn't support streams. */
        STREAMS_UNSUPPORTED,
        /** The stream was rejected or aborted for any other reason. */
        ABORTED
    }

    /**
     * Handler of the responses to requests. Called on the event loop, never from within {@link CheckInConnection#send}.
     */
    interface ResponseHandler {

        void onCheckIn(long seq, CheckInResponse response);

        void onLeft(long seq);

        void onFailure(long seq, RequestFailure requestFailure);
    }
}
