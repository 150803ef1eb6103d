package dev.coordinator.system.breadth;

import com.google.common.base.Splitter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Times of each feature through each interface, small and large, in one table. A seed draws the inputs. The parts assert
 * that their work was done, and no time.
 */
@Tag("breadth")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class BreadthFigures {

    private static final long SEED = Long.getLong("seed", new Random().nextInt(1_000_000));
    private static final BreadthTable TABLE = new BreadthTable();

    enum Part {
        CHECK_INS,
        CRON,
        JOBS,
        SWITCHOVERS,
        FLEET,
        INSTALL,
        CONSOLE,
        WATCHES
    }

    static List<Part> parts() {
        String chosen = System.getProperty("breadth.parts", "");
        return chosen.isEmpty()
                ? List.of(Part.values())
                : Splitter.on(',')
                        .splitToStream(chosen)
                        .map(name -> Part.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList();
    }

    @ParameterizedTest
    @MethodSource("parts")
    void measure(Part part, @TempDir Path folder) throws Exception {
        System.out.println("BREADTH " + part + ", -Dseed=" + SEED);
        DrawnInputs inputs = new DrawnInputs(SEED);
        switch (part) {
            case CHECK_INS -> new CheckInTimes(TABLE, inputs).measure(folder);
            case CRON -> new CronTimes(TABLE, inputs).measure(folder);
            case JOBS -> new ClientJobTimes(TABLE, inputs).measure(folder);
            case SWITCHOVERS -> new SwitchoverTimes(TABLE, inputs).measure(folder);
            case FLEET -> new FleetTimes(TABLE, inputs).measure(folder);
            case INSTALL -> new InstallTimes(TABLE, inputs).measure(folder);
            case CONSOLE -> new ConsoleTimes(TABLE, inputs).measure(folder);
            case WATCHES -> new WatchTimes(TABLE, inputs).measure(folder);
        }
    }

    @AfterAll
    static void printTable() {
        System.out.println("BREADTH table, -Dseed=" + SEED + "\n" + TABLE.asMarkdown());
    }
}
