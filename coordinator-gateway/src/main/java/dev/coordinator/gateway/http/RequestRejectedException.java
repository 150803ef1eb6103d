package dev.coordinator.gateway.http;

/** Thrown when a request is rejected before a service has received it. The request had no effect. */
final class RequestRejectedException extends Exception {

    private final transient HttpError httpError;

    RequestRejectedException(HttpError httpError) {
        super(httpError.status().getMessage(), null, false, false);
        this.httpError = httpError;
    }

    HttpError httpError() {
        return httpError;
    }
}
