package kotlin.coroutines;

/** Stand-in for the type of the last parameter of a compiled {@code suspend} function. */
public interface Continuation {}
