/** Sentences for people about changes, pools and nodes. coordctl, the console and webhooks only print them. */
@NullMarked
package dev.coordinator.server.api.text;

import org.jspecify.annotations.NullMarked;
