package dev.coordinator.host.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The C library of this process, glibc or musl, on Linux for x86-64 and AArch64. Safe for use by any thread.
 *
 * <p>Both CPUs pass the first six integers or pointers in registers of 64 bits, and a function ignores the registers and bits that
 * it doesn't need. So one signature serves all functions. Java would generate classes for each further one, which costs time and
 * memory.
 */
@SuppressWarnings("restricted")
public final class NativeLibc {

    private static final int REGISTERS = 6;
    private static final long SYS_PIDFD_OPEN = 434;

    private final Linker linker = Linker.nativeLinker();
    private final long errnoOffset = Linker.Option.captureStateLayout().byteOffset(PathElement.groupElement("errno"));
    private final MethodHandle plainCall = link();

    /** For {@code syscall}, whose parameters after the first are variadic. The unit of a program never needs it. */
    private final Supplier<MethodHandle> variadicCall =
            Suppliers.memoize(() -> link(Linker.Option.firstVariadicArg(1)));

    private NativeLibc() {}

    private MethodHandle link(Linker.Option... options) {
        return linker.downcallHandle(
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                ObjectArrays.concat(options, Linker.Option.captureCallState("errno")));
    }

    /** Starts Java's linker. That is slow, so only commands that keep running call it. */
    public static NativeLibc load() throws IOException {
        String system = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
        if (!List.of("Linux on amd64", "Linux on aarch64").contains(system)) {
            throw new IOException("it needs Linux on amd64 or aarch64, not " + system);
        }
        try {
            return new NativeLibc();
        } catch (IllegalCallerException denied) {
            throw new IOException("it needs the Java option --enable-native-access=ALL-UNNAMED", denied);
        }
    }

    /**
     * Calls a function that isn't variadic, and that returns a negative number if it fails.
     *
     * @param arguments numbers, paths, native segments, or arrays of bytes or ints, which the function may change
     * @throws ErrnoException if it fails
     */
    public int call(String name, Object... arguments) {
        return checked(invoke(plainCall, name, arguments));
    }

    /** The same, but returns its result whatever it is. */
    int callUnchecked(String name, Object... arguments) {
        return (int) invoke(plainCall, name, arguments).value();
    }

    /**
     * Returns a descriptor that refers to this process for good, and becomes readable when it has exited. Neither musl nor glibc
     * before 2.36 has a function for that.
     */
    public int pidfdOpen(long pid) {
        return checked(invoke(variadicCall.get(), "syscall", SYS_PIDFD_OPEN, pid, 0));
    }

    private record NativeResult(long value, int errno) {}

    private int checked(NativeResult result) {
        int value = (int) result.value();
        if (value < 0) {
            MemorySegment text = MemorySegment.ofAddress(
                    invoke(plainCall, "strerror", result.errno()).value());
            throw new ErrnoException(
                    result.errno(), text.reinterpret(Integer.MAX_VALUE).getString(0));
        }
        return value;
    }

    private NativeResult invoke(MethodHandle handle, String name, Object... arguments) {
        MemorySegment function = linker.defaultLookup().findOrThrow(name);
        try (Arena arena = Arena.ofConfined()) {
            long[] words = new long[REGISTERS];
            for (int i = 0; i < arguments.length; i++) {
                words[i] = toWord(arguments[i], arena);
            }
            MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
            long value = (long)
                    handle.invokeExact(function, state, words[0], words[1], words[2], words[3], words[4], words[5]);
            for (int i = 0; i < arguments.length; i++) {
                copyBack(words[i], arguments[i]);
            }
            return new NativeResult(value, state.get(JAVA_INT, errnoOffset));
        } catch (Throwable e) {
            Throwables.throwIfUnchecked(e);
            throw new IllegalStateException(e);
        }
    }

    private static long toWord(Object argument, Arena arena) {
        return switch (argument) {
            case Number number -> number.longValue();
            case MemorySegment segment -> segment.address();
            case byte[] bytes -> arena.allocateFrom(JAVA_BYTE, bytes).address();
            case int[] ints -> arena.allocateFrom(JAVA_INT, ints).address();
            case Path path -> {
                Charset charset = Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());
                yield toWord((path + "\0").getBytes(charset), arena);
            }
            default -> throw new IllegalArgumentException("no argument of a C function: " + argument);
        };
    }

    private static void copyBack(long address, Object argument) {
        if (argument instanceof byte[] bytes) {
            copy(address, MemorySegment.ofArray(bytes));
        } else if (argument instanceof int[] ints) {
            copy(address, MemorySegment.ofArray(ints));
        }
    }

    private static void copy(long address, MemorySegment array) {
        array.copyFrom(MemorySegment.ofAddress(address).reinterpret(array.byteSize()));
    }
}
