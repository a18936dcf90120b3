/// Tasks that run later.
@org.jspecify.annotations.NullMarked
package io.quorate.client.timer;
