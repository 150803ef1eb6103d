package dev.coordinator.system.faults;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;

/** System calls for which Java has no method. They throw {@link LastErrorException}. */
public interface Libc extends Library {

    int O_RDONLY = 0;
    int O_RDWR = 2;
    int O_CLOEXEC = 0x80000;

    static Libc load() {
        return Native.load("c", Libc.class);
    }

    int open(String path, int flags) throws LastErrorException;

    int ioctl(int descriptor, NativeLong request, byte[] argument) throws LastErrorException;

    NativeLong read(int descriptor, byte[] buffer, NativeLong length) throws LastErrorException;

    NativeLong write(int descriptor, byte[] buffer, NativeLong length) throws LastErrorException;

    int close(int descriptor) throws LastErrorException;

    int getpeername(int socket, byte[] address, int[] length) throws LastErrorException;

    int shutdown(int socket, int how) throws LastErrorException;

    NativeLong syscall(NativeLong number, Object... arguments) throws LastErrorException;
}
