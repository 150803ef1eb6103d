/**
 * What the daemons need of Linux: processes, signals, tools, and the system calls that Java lacks.
 */
@NullMarked
package dev.coordinator.host.linux;

import org.jspecify.annotations.NullMarked;
