package io.quorate.workloads;

import io.quorate.checker.HistoryRecorder;
import io.quorate.checker.Nil;
import io.quorate.checker.Verdict;
import io.quorate.client.EtcdException;
import io.quorate.client.Outcome;
import io.quorate.histories.FileVerdict;
import java.io.BufferedWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// Writes what clients do to a file that `quorate check` reads, in the order in which it happens.
///
/// Thread-safe.
public final class HistoryWriter extends HistoryRecorder implements Closeable {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final Optional<Path> file;
  private final ByteArrayOutputStream memory = new ByteArrayOutputStream();
  private final BufferedWriter out;
  private final Clock clock;

  /// The events from the first [DeferredCall] on, which are written by [#close]. A deferred call is
  /// empty until it has succeeded.
  private final List<Map<String, @Nullable Object>> deferredEvents = new ArrayList<>();

  /// @param file without one, the history stays in memory
  public HistoryWriter(Optional<Path> file, Clock clock) {
    super(clock::millis);
    this.file = file;
    this.clock = clock;
    try {
      this.out =
          file.isPresent()
              ? Files.newBufferedWriter(file.get())
              : new BufferedWriter(new OutputStreamWriter(memory, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Checks the closed history, as `quorate check` would. The report of an undecided one names a
  /// copy of its file, since the next round overwrites that.
  FileVerdict check(String model, Optional<Object> initial) {
    try (InputStream in =
        file.isPresent()
            ? Files.newInputStream(file.get())
            : new ByteArrayInputStream(memory.toByteArray())) {
      FileVerdict found =
          FileVerdict.of(file.map(Path::toString).orElse("history"), in, model, initial);
      return file.isPresent() && found.verdict() instanceof Verdict.Undecided
          ? new FileVerdict(
              found.verdict(),
              "%sThe history stays in %s. With more time, quorate check may decide it."
                  .formatted(found.report(), keep(file.get())))
          : found;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the history", e);
    }
  }

  /// Closes a history whose keys are absent at first, and checks it.
  ///
  /// @return the checker's report, unless the model holds
  public Optional<String> objection(String model) {
    close();
    if (answers() == 0) {
      return Optional.empty();
    }
    FileVerdict found = check(model, Optional.of(Nil.NIL));
    return found.verdict() instanceof Verdict.Holds
        ? Optional.empty()
        : Optional.of(found.report());
  }

  private static Path keep(Path file) {
    for (int number = 1; ; number++) {
      try {
        return Files.copy(
            file, file.resolveSibling("undecided-%d-%s".formatted(number, file.getFileName())));
      } catch (FileAlreadyExistsException _) {
        // It is that of an earlier round.
      } catch (IOException e) {
        throw new UncheckedIOException("cannot copy the history", e);
      }
    }
  }

  /// A client sends a request that it can describe only later, such as with the group of the
  /// keyspace that responds. The history leaves the request out unless it succeeds.
  public synchronized DeferredCall deferCall() {
    DeferredCall call = new DeferredCall();
    deferredEvents.add(call.event);
    return call;
  }

  /// The place of a call in the history.
  public final class DeferredCall {
    private final Map<String, @Nullable Object> event = new LinkedHashMap<>();
    private final long millis = clock.millis();

    private DeferredCall() {}

    /// The request has been executed between its call and now.
    public void ok(long process, String name, Object argument, @Nullable Object result) {
      synchronized (HistoryWriter.this) {
        event.putAll(toJson(new Event(process, Type.INVOKE, name, argument, millis)));
        HistoryWriter.this.ok(process, name, result);
      }
    }
  }

  /// Sends a read, and writes its call and its end. Without an answer it has failed, since a read
  /// has no effect.
  ///
  /// @return whether it was answered
  boolean read(long process, Object argument, Supplier<@Nullable Object> request) {
    call(process, "read", argument);
    try {
      ok(process, "read", request.get());
      return true;
    } catch (EtcdException _) {
      failed(process, "read");
      return false;
    }
  }

  /// Writes how a request ended.
  ///
  /// @param value what a successful request did
  /// @return the process for the client's next request
  public long ended(long process, String name, Outcome<?> outcome, @Nullable Object value) {
    switch (outcome) {
      case Outcome.Done<?> _ -> ok(process, name, value);
      case Outcome.Failed<?> _ -> failed(process, name);
      case Outcome.Unknown<?> _ -> {
        unknown(process, name);
        return newProcess();
      }
    }
    return process;
  }

  @Override
  protected void store(Event recorded) {
    Map<String, @Nullable Object> event = toJson(recorded);
    if (deferredEvents.isEmpty()) {
      writeLine(event);
    } else {
      deferredEvents.add(event);
    }
  }

  private static Map<String, @Nullable Object> toJson(Event event) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("process", event.process());
    json.put("type", event.type().name().toLowerCase(Locale.ROOT));
    json.put("f", event.name());
    json.put("value", event.value());
    json.put("time", event.time());
    return json;
  }

  private void writeLine(Map<String, @Nullable Object> event) {
    try {
      out.write(JSON.writeValueAsString(event));
      out.newLine();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the history", e);
    }
  }

  @Override
  public synchronized void close() {
    deferredEvents.stream().filter(event -> !event.isEmpty()).forEach(this::writeLine);
    deferredEvents.clear();
    try {
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the history", e);
    }
  }
}
