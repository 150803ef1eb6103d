package dev.coordinator.host.guard;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option {@code --daemons} of {@code run} and {@code cron}. */
public final class DaemonsOption {

    @Option(
            names = "--daemons",
            order = 19,
            paramLabel = "stop|keep",
            converter = DaemonsConverter.class,
            description =
                    "What happens to the processes that a program leaves behind. stop: all are stopped before "
                            + "the lease ends. keep: all stay. Default: stop for run. For cron, a daemon that has detached on "
                            + "purpose stays, and is a problem until it is declared. In a crontab, '# daemons: keep' sets this for the next line.")
    private Daemons declaration = Daemons.UNDECLARED;

    public Daemons declaration() {
        return declaration;
    }

    /** Converter for the value of {@code --daemons}. */
    static final class DaemonsConverter implements ITypeConverter<Daemons> {

        @Override
        public Daemons convert(String value) {
            return Daemons.parse(value)
                    .orElseThrow(() -> new TypeConversionException("'" + value + "' is not one of stop, keep"));
        }
    }
}
