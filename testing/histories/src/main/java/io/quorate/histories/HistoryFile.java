package io.quorate.histories;

import io.quorate.checker.Nil;
import io.quorate.checker.specification.NilResult;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A file with a history. Its beginning shows its format.
public final class HistoryFile implements Closeable {
  private static final int LOOK_AHEAD = 1 << 16;

  /// As far as a file is read to find out its object.
  private static final int LOOK_AHEAD_MAX = 1 << 26;

  /// White space, comments of EDN and opening brackets, then a step, or a map and its first key if
  /// that is a string.
  private static final Pattern BEGINNING =
      Pattern.compile("(?:[\\s,\\[\\]()]++|;[^\r\n]*+[\r\n])*+(?:([rw])\\(|\\{\\s*\"(\\w*)\"?)");

  private static final Pattern DBCOP_KEY =
      Pattern.compile("params|info|start|end|data|events|committed");

  /// How histories are written.
  private enum Format {
    EDN,
    JSON,
    PLUME,
    DBCOP
  }

  private final BufferedInputStream in;
  private final Format format;
  private Map<Long, String> processNames = Map.of();

  private HistoryFile(BufferedInputStream in) throws IOException {
    this.in = in;
    format = format(new String(beginning(LOOK_AHEAD), StandardCharsets.ISO_8859_1));
  }

  private byte[] beginning(int length) throws IOException {
    in.mark(length);
    byte[] beginning = in.readNBytes(length);
    in.reset();
    return beginning;
  }

  public static HistoryFile open(Path file) throws IOException {
    return of(Files.newInputStream(file));
  }

  public static HistoryFile of(InputStream in) throws IOException {
    return new HistoryFile(Utf8.of(in));
  }

  private static Format format(String beginning) {
    Matcher matcher = BEGINNING.matcher(beginning);
    if (!matcher.lookingAt()) {
      return Format.EDN;
    }
    if (matcher.group(1) != null) {
      return Format.PLUME;
    }
    return DBCOP_KEY.matcher(matcher.group(2)).matches() ? Format.DBCOP : Format.JSON;
  }

  /// The object that the first operations use, if they are clear.
  public Optional<ObjectKind> object() throws IOException {
    if (format == Format.PLUME || format == Format.DBCOP) {
      return Optional.of(ObjectKind.TXN);
    }
    int length = LOOK_AHEAD;
    byte[] beginning = beginning(length);
    ObjectGuess guess = guess(beginning);
    while (guess.isOpen() && beginning.length == length && length < LOOK_AHEAD_MAX) {
      length *= 32;
      beginning = beginning(length);
      guess = guess(beginning);
    }
    return guess.object();
  }

  private ObjectGuess guess(byte[] beginning) {
    ObjectGuess guess = new ObjectGuess();
    try {
      readEvents(new ByteArrayInputStream(beginning), guess);
    } catch (IOException | MalformedInputException _) {
      // The beginning of a file can end anywhere. Errors are reported when the file is read.
    }
    return guess;
  }

  /// @param initial the initial value of registers. The default is what the operations show, or 0;
  ///   for transactions nothing
  public LoadedHistory read(ObjectKind object, Optional<Object> initial, NilResult nil)
      throws IOException, MalformedInputException, HistoryTooLargeException {
    AtomicInteger operations = new AtomicInteger();
    try {
      return read(
          object == ObjectKind.TXN
              ? new TransactionBuilder(
                  initial.orElse(format == Format.PLUME ? 0L : Nil.NIL), operations)
              : new OperationBuilder(object, initial, nil, operations));
    } catch (OutOfMemoryError _) {
      throw new HistoryTooLargeException(operations.get());
    }
  }

  /// The names of the processes of the history that was read, by their numbers, if they have names.
  public Map<Long, String> processNames() {
    return processNames;
  }

  private LoadedHistory read(HistoryBuilder events) throws IOException, MalformedInputException {
    switch (format) {
      case EDN, JSON -> readEvents(in, events);
      case PLUME -> PlumeReader.read(in, transactions(events));
      case DBCOP -> DbcopReader.read(in, transactions(events));
    }
    processNames = events.processNames();
    return events.history();
  }

  private static TransactionBuilder transactions(HistoryBuilder events)
      throws MalformedInputException {
    if (events instanceof TransactionBuilder transactions) {
      return transactions;
    }
    throw new MalformedInputException(
        "the file contains transactions: use a model of txn, such as serializable:txn");
  }

  private void readEvents(InputStream from, Events events)
      throws IOException, MalformedInputException {
    if (format == Format.JSON) {
      JsonHistory.read(from, events);
      return;
    }
    EdnReader reader = new EdnReader(from);
    HistoryEvent event = new HistoryEvent();
    while (reader.readEvent(event)) {
      events.add(event, reader.eventLine());
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
