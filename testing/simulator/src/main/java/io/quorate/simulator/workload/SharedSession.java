package io.quorate.simulator.workload;

import io.quorate.bytes.Bytes;
import io.quorate.runtime.session.Sessions;
import io.quorate.simulator.world.Settings;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/// A session that one or several clients use, like the threads of a program. Each client has one
/// open command at a time. When the session has expired, they open another.
final class SharedSession {
  /// A numbered command, which may be sent any number of times.
  record Numbered(long session, long number, Bytes encoded) {}

  private Optional<Long> current = Optional.empty();
  private long last;

  /// The numbers of the commands that are still open.
  private final NavigableSet<Long> open = new TreeSet<>();

  boolean isOpen() {
    return current.isPresent();
  }

  void opened(long session) {
    current = Optional.of(session);
    last = 0;
    open.clear();
  }

  /// Whether the next number is close enough to the lowest open one.
  boolean hasRoom() {
    return open.isEmpty() || last + 1 - open.first() < Settings.OPEN_COMMANDS_MAX;
  }

  /// Assigns the next number to a command. The session must be open.
  Numbered next(Bytes command) {
    long session = current.orElseThrow();
    open.add(++last);
    return new Numbered(
        session, last, Sessions.executeCommand(session, last, open.first(), command));
  }

  /// Called when the client no longer needs the result of a command.
  void close(Numbered command) {
    if (isOf(command)) {
      open.remove(command.number);
    }
  }

  /// Called when the session of a command has expired.
  void ended(Numbered command) {
    if (isOf(command)) {
      current = Optional.empty();
      open.clear();
    }
  }

  private boolean isOf(Numbered command) {
    return current.equals(Optional.of(command.session));
  }
}
