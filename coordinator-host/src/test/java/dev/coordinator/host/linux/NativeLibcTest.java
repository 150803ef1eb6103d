package dev.coordinator.host.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NativeLibcTest {

    private final NativeLibc libc = NativeLibc.load();

    NativeLibcTest() throws IOException {}

    @Test
    void aFailureHasItsErrnoAndTheTextOfTheSystem(@TempDir Path folder) {
        assertThat(libc.call("access", folder, 0)).isZero();
        assertThatExceptionOfType(ErrnoException.class)
                .isThrownBy(() -> libc.call("access", folder.resolve("missing"), 0))
                .withMessage("No such file or directory")
                .returns(2, ErrnoException::errno);
    }

    @Test
    void aFunctionReadsAndChangesArrays() {
        int[] pipe = new int[2];
        byte[] received = new byte[4];

        libc.call("pipe", pipe);
        libc.call("write", pipe[1], new byte[] {1, 2, 3}, 3);
        int length = libc.call("read", pipe[0], received, received.length);
        libc.call("close", pipe[0]);
        libc.call("close", pipe[1]);

        assertThat(length).isEqualTo(3);
        assertThat(received).containsExactly(1, 2, 3, 0);
    }

    @Test
    void aVariadicCallHasItsErrnoToo() {
        libc.call("close", libc.pidfdOpen(ProcessHandle.current().pid()));
        assertThatExceptionOfType(ErrnoException.class)
                .isThrownBy(() -> libc.pidfdOpen(Integer.MAX_VALUE))
                .returns(3, ErrnoException::errno);
    }
}
