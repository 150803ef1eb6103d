package dev.coordinator.cli.top;

import dev.coordinator.cli.top.KeyReader.KeyPress;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.cli.top.TopLoop.TerminalScreen;
import dev.coordinator.command.UsageException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.Curses;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/**
 * Full-screen mode of the terminal in which this process runs.
 *
 * <p>Ctrl-C remains a signal, so that it always ends the process. Ctrl-Z is disabled, because a suspended process could
 * not restore the terminal.
 */
final class JLineScreen implements TerminalScreen {

    private static final long LAST_FRAME_MILLIS = 1000;
    private static final int UNKNOWN_COLUMNS = 80;
    private static final int UNKNOWN_ROWS = 24;

    private final Terminal terminal;
    private final OutputStream output;
    private final byte[] restoreSequence;
    private final boolean colours;
    private final Attributes originalAttributes;
    private final Display display;
    private final KeyReader keys;
    private final ReentrantLock drawing = new ReentrantLock();
    private volatile boolean resized = true;
    private volatile boolean closed;
    private volatile boolean closedElsewhere;
    private ScreenSize drawnOn = new ScreenSize(1, 1, false);
    private ScreenSize size = new ScreenSize(UNKNOWN_COLUMNS, UNKNOWN_ROWS, false);

    /**
     * Switches this terminal to full-screen mode.
     *
     * @param output output that bypasses the library, which can't be used any more while the process ends
     */
    JLineScreen(Terminal terminal, OutputStream output, boolean colours) {
        this.terminal = terminal;
        this.output = output;
        this.restoreSequence = Stream.of(Capability.cursor_normal, Capability.keypad_local, Capability.exit_ca_mode)
                .flatMap(capability -> Stream.ofNullable(terminal.getStringCapability(capability)))
                .map(Curses::tputs)
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
        this.colours = colours;
        this.originalAttributes = terminal.enterRawMode();
        Attributes raw = terminal.getAttributes();
        raw.setLocalFlag(Attributes.LocalFlag.ISIG, true); // Ctrl-C must work while a frame or a request hangs.
        raw.setControlChar(Attributes.ControlChar.VSUSP, 0);
        terminal.setAttributes(raw);
        terminal.handle(Terminal.Signal.WINCH, _ -> resized = true);
        terminal.puts(Capability.enter_ca_mode);
        terminal.puts(Capability.keypad_xmit);
        terminal.puts(Capability.cursor_invisible);
        terminal.flush();
        this.display = new Display(terminal, true);
        this.keys = new KeyReader(terminal.reader()::read);
    }

    /**
     * Switches the terminal of this process to full-screen mode.
     *
     * @throws UsageException if this process has no terminal
     */
    static JLineScreen open(boolean colours) {
        try {
            return new JLineScreen(
                    TerminalBuilder.builder()
                            .system(true)
                            .systemOutput(TerminalBuilder.SystemOutput.SysOut)
                            .provider(TerminalBuilder.PROP_PROVIDER_EXEC)
                            .dumb(false)
                            .nativeSignals(false)
                            .graphemeCluster(false) // It would send a query, and wait for the terminal's response.
                            .encoding(StandardCharsets.UTF_8)
                            .build(),
                    new FileOutputStream(FileDescriptor.out),
                    colours);
        } catch (IOException | IllegalStateException _) {
            throw new UsageException("top needs an interactive terminal. See 'coordctl pools',"
                    + " 'coordctl status' and 'coordctl watch'.");
        }
    }

    @Override
    public ScreenSize size() {
        if (resized && !closed) {
            resized = false;
            size = measure();
        }
        return size;
    }

    private ScreenSize measure() {
        try {
            Size actual = terminal.getSize();
            boolean known = actual.getColumns() > 0 && actual.getRows() > 0;
            return new ScreenSize(
                    known ? actual.getColumns() : UNKNOWN_COLUMNS, known ? actual.getRows() : UNKNOWN_ROWS, colours);
        } catch (IllegalStateException | IOError gone) {
            return size; // The library also closes the terminal when the process ends.
        }
    }

    @Override
    public void show(List<String> lines) {
        drawing.lock();
        try {
            if (!closed) {
                draw(lines);
            }
        } catch (IllegalStateException gone) {
            closedElsewhere = true;
        } finally {
            drawing.unlock();
        }
    }

    private void draw(List<String> lines) {
        if (!size.equals(drawnOn)) {
            display.resize(Size.of(size.columns(), size.rows()));
            display.clear(); // Terminals differ in what they keep after a resize.
            drawnOn = size;
        }
        display.update(
                lines.stream()
                        .map(AttributedString::fromAnsi)
                        .map(line -> line.columnSubSequence(0, size.columns()))
                        .collect(Collectors.toCollection(ArrayList::new)), // The display keeps and modifies this list.
                0);
    }

    @Override
    public Optional<KeyPress> readKey(Duration timeout) {
        try {
            return closed || closedElsewhere
                    ? Optional.of(KeyPress.of(KeyPress.KeyType.TERMINAL_CLOSED))
                    : keys.next(timeout);
        } catch (IOException | IOError | IllegalStateException gone) {
            return Optional.of(KeyPress.of(KeyPress.KeyType.TERMINAL_CLOSED));
        }
    }

    @Override
    public void close() {
        boolean locked = locked(); // Continue without the lock if a frame is stuck.
        try {
            if (closed) {
                return;
            }
            closed = true;
            output.write(restoreSequence);
            output.flush();
            terminal.setAttributes(originalAttributes);
            terminal.close();
        } catch (IllegalStateException | IOException | IOError gone) {
            // When the process ends, the library may have closed the terminal first. Then it has restored the
            // attributes, and the restore sequence was written without it. If the terminal itself was closed, there is
            // nothing to do.
            closedElsewhere = true;
        } finally {
            if (locked) {
                drawing.unlock();
            }
        }
    }

    private boolean locked() {
        try {
            return drawing.tryLock(LAST_FRAME_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
