package dev.coordinator.host.linux;

/** Failure of a function of the C library. The message is the system's text for the error. */
public final class ErrnoException extends RuntimeException {

    private final int errno;

    ErrnoException(int errno, String text) {
        super(text);
        this.errno = errno;
    }

    public int errno() {
        return errno;
    }
}
