/** Text that people write, read alike by nodes and coordctl: durations, sizes, PEM, YAML, misspelled words. */
@NullMarked
package dev.coordinator.common.text;

import org.jspecify.annotations.NullMarked;
