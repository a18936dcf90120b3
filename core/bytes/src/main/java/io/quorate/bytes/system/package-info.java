/// Files, child processes and retries, each in one place for all modules. These classes use the
/// operating system or a clock, so pure state machines must not use them.
@org.jspecify.annotations.NullMarked
package io.quorate.bytes.system;
