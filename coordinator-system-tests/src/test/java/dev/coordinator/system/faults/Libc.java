package dev.coordinator.system.faults;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** System calls for which Java has no method. They throw {@link SystemCallException}. */
@SuppressWarnings("restricted")
final class Libc {

    static final int O_RDONLY = 0;
    static final int O_RDWR = 2;
    static final int O_CLOEXEC = 0x80000;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final Linker.Option ERRNO = Linker.Option.captureCallState("errno");

    private static final MethodHandle OPEN =
            function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), Linker.Option.firstVariadicArg(2));
    private static final MethodHandle IOCTL = function(
            "ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), Linker.Option.firstVariadicArg(2));
    private static final MethodHandle READ =
            function("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle WRITE =
            function("write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle CLOSE = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle GETPEERNAME =
            function("getpeername", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
    private static final MethodHandle SHUTDOWN =
            function("shutdown", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SYSCALL = function(
            "syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));

    static final class SystemCallException extends RuntimeException {

        private SystemCallException(int errno) {
            super("errno " + errno);
        }
    }

    private Libc() {}

    static int open(String path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return call(OPEN, arena.allocateFrom(path), flags);
        }
    }

    static void ioctl(int descriptor, long request, byte[] argument) {
        try (Arena arena = Arena.ofConfined()) {
            call(IOCTL, descriptor, request, arena.allocateFrom(JAVA_BYTE, argument));
        }
    }

    static byte[] read(int descriptor, long maxLength) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(maxLength);
            return buffer.asSlice(0, call(READ, descriptor, buffer, maxLength)).toArray(JAVA_BYTE);
        }
    }

    static void write(int descriptor, byte[] bytes) {
        try (Arena arena = Arena.ofConfined()) {
            call(WRITE, descriptor, arena.allocateFrom(JAVA_BYTE, bytes), bytes.length);
        }
    }

    static void close(int descriptor) {
        call(CLOSE, descriptor);
    }

    /** Returns the {@code sockaddr} of the other end. */
    static byte[] peerAddress(int socket) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(128);
            MemorySegment length = arena.allocateFrom(JAVA_INT, (int) address.byteSize());
            call(GETPEERNAME, socket, address, length);
            return address.asSlice(0, length.get(JAVA_INT, 0)).toArray(JAVA_BYTE);
        }
    }

    static void shutdown(int socket, int how) {
        call(SHUTDOWN, socket, how);
    }

    static int syscall(long number, long first, long second, long third) {
        return call(SYSCALL, number, first, second, third);
    }

    private static MethodHandle function(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker.Option[] withErrno = Arrays.copyOf(options, options.length + 1);
        withErrno[options.length] = ERRNO;
        return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), signature, withErrno);
    }

    private static int call(MethodHandle function, Object... arguments) {
        MemorySegment errno = Arena.ofAuto().allocate(Linker.Option.captureStateLayout());
        List<Object> all = new ArrayList<>(List.of(arguments));
        all.addFirst(errno);
        int result;
        try {
            result = ((Number) function.invokeWithArguments(all)).intValue();
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        if (result < 0) {
            throw new SystemCallException(errno.get(JAVA_INT, 0));
        }
        return result;
    }
}
