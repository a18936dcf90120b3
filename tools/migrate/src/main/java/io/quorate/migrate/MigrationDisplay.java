package io.quorate.migrate;

import io.quorate.cli.StatusLine;
import io.quorate.migrate.etcd.MigrationListener;
import io.quorate.migrate.etcd.MigrationProgress;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Prints the progress of a migration every few seconds, and when both sides become equal.
final class MigrationDisplay implements MigrationListener {
  private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);
  private static final Duration BETWEEN_UPDATES = Duration.ofMillis(200);

  private final PrintWriter lines;
  private final StatusLine line;
  private long lastNanos = System.nanoTime() - BETWEEN_LINES.toNanos();
  private @Nullable MigrationProgress previous;
  private @Nullable MigrationProgress shown;

  /// @param lines escapes what comes from outside
  /// @param numbers the same stream for numbers only
  MigrationDisplay(PrintWriter lines, PrintWriter numbers) {
    this.lines = lines;
    this.line = new StatusLine(numbers);
  }

  @Override
  public synchronized void progress(MigrationProgress progress) {
    boolean equal = progress.isEqual();
    // An operator who has stopped the writers waits for the line with the last revision.
    boolean hasSettled = equal && progress.equals(previous) && !progress.equals(shown);
    boolean wasEqual = previous != null && previous.isEqual();
    boolean news = equal != wasEqual || hasSettled || hasNewState(progress);
    previous = progress;
    Duration pause = line.isTerminal() ? BETWEEN_UPDATES : BETWEEN_LINES;
    if (!news && System.nanoTime() - lastNanos < pause.toNanos()) {
      return;
    }
    lastNanos = System.nanoTime();
    shown = progress;
    line.show(text(progress));
  }

  private boolean hasNewState(MigrationProgress progress) {
    return progress instanceof MigrationProgress.Followed now
        && !(shown instanceof MigrationProgress.Followed before && before.state() == now.state());
  }

  static String text(MigrationProgress progress) {
    return switch (progress) {
      case MigrationProgress.Keys(long done, long total) ->
          "%,d of %,d keys (%.0f %%)".formatted(done, total, 100.0 * done / Math.max(1, total));
      case MigrationProgress.Changes changes when changes.isEqual() ->
          "equal at revision %,d".formatted(changes.revision());
      case MigrationProgress.Changes(long revision, long behind, boolean verified) ->
          "at revision %,d, %,d behind, %s"
              .formatted(revision, behind, verified ? "keys compared" : "not compared yet");
      case MigrationProgress.Nodes(long done, long known) ->
          "%,d znodes copied or compared, %,d more known".formatted(done, known - done);
      case MigrationProgress.Followed(long zxid, var state) ->
          switch (state) {
            case INCOMPLETE ->
                "incomplete at zxid 0x%x: some znodes cannot be copied".formatted(zxid);
            case CAUGHT_UP -> "caught up at zxid 0x%x; the source still changes".formatted(zxid);
            case EQUAL -> "equal at zxid 0x%x".formatted(zxid);
          };
    };
  }

  @Override
  public synchronized void note(String message) {
    end();
    lines.println(message);
  }

  /// Ends a line that would be overwritten.
  synchronized void end() {
    line.end();
  }
}
