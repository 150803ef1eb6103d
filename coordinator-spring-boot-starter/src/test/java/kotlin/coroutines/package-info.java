/** Names from Kotlin's library that the starter detects, so that its tests need no Kotlin. */
package kotlin.coroutines;
