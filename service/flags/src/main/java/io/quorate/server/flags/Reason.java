package io.quorate.server.flags;

import io.quorate.net.SocketError;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Converts exceptions to single-line messages for operators.
public final class Reason {
  private Reason() {}

  /// The message, followed by the root cause if the message does not contain it.
  public static String of(Throwable e) {
    Throwable cause = e.getCause();
    if (cause != null && cause.toString().equals(e.getMessage())) {
      return of(cause); // e has no message of its own
    }
    String message = text(e);
    String first = first(e);
    return message.contains(first) ? message : message + ": " + first;
  }

  /// The message about a file, whose name Java leaves out if the file is a directory.
  public static String of(Path file, IOException e) {
    String text = text(e);
    return text.contains(file.toString()) ? text : "%s: %s".formatted(file, text);
  }

  /// The root cause.
  public static String first(Throwable e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof FileAlreadyExistsException file
        ? "%s is not a directory".formatted(file.getFile())
        : text(cause);
  }

  /// The message of this exception without its cause. For some exceptions Java's message is only
  /// the name of the file.
  public static String text(Throwable e) {
    return switch (e) {
      case NoSuchFileException missing ->
          "%s: no such file or directory".formatted(missing.getFile());
      case AccessDeniedException denied -> "%s: permission denied".formatted(denied.getFile());
      default ->
          e.getMessage() == null ? e.toString() : SocketError.withoutSystemCall(e.getMessage());
    };
  }
}
