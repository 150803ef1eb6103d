/**
 * Command line tool {@code coordctl} for operators and scripts.
 *
 * <p>Standard output carries the result, as text or JSON; standard error carries everything else; the exit status says
 * which kind of failure occurred. The server makes every decision that it can make.
 *
 * <p>The packages below this one are the operator's tool. {@code coordinator-host} has the commands that supervise work.
 *
 * <p><b>May import</b> every other package of this program; none of them imports this one.
 */
@NullMarked
package dev.coordinator.cli;

import org.jspecify.annotations.NullMarked;
