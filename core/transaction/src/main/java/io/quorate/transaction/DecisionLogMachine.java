package io.quorate.transaction;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.protocol.commit.CommitOutcome;
import io.quorate.protocol.commit.decisionlog.DecisionLog;
import io.quorate.protocol.commit.decisionlog.DecisionLogAnswer;
import io.quorate.protocol.commit.decisionlog.DecisionLogCommand;
import io.quorate.runtime.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// The replicated state machine of the decision log: a [DecisionLog], and the transactions that
/// operators have ended lately. Like all commands of a group, many decisions share one sync.
public final class DecisionLogMachine implements StateMachine<DecisionLogAnswer> {
  private static final int RESOLUTIONS_MAX = 100;

  private DecisionLog log = new DecisionLog();
  private List<Resolution> resolutions = new ArrayList<>();

  public DecisionLogMachine() {}

  /// Whether a command decides the outcome of a transaction.
  ///
  /// @throws IOException if the bytes are no command
  public static boolean decides(Bytes command) throws IOException {
    return !(DecisionCommand.decode(command) instanceof DecisionCommand.Plain(var plain))
        || plain instanceof DecisionLogCommand.Decide;
  }

  DecisionLog log() {
    return log;
  }

  /// The last hundred transactions that operators have ended, the oldest first.
  List<Resolution> resolutions() {
    return List.copyOf(resolutions);
  }

  @Override
  public DecisionLogAnswer apply(long index, Bytes command) {
    try {
      return switch (DecisionCommand.decode(command)) {
        case DecisionCommand.Plain(var plain) -> log.apply(plain);
        case DecisionCommand.Resolve resolve -> resolve(resolve);
      };
    } catch (IOException e) {
      throw new UncheckedIOException("the command at index " + index + " cannot be read", e);
    }
  }

  /// A later copy of a command that has taken an epoch takes none.
  @Override
  public boolean isFinal(Bytes command, DecisionLogAnswer answer) {
    return answer instanceof DecisionLogAnswer.EpochTaken;
  }

  /// What is not in the answer is in the command. Members of different releases compare
  /// fingerprints, so these words never change, whatever the answers are called. Members of version
  /// 0.1 have one answer for what is over and what is forgotten.
  @Override
  public long fingerprint(DecisionLogAnswer answer) {
    String words =
        switch (answer) {
          case DecisionLogAnswer.Decided(var outcome) ->
              outcome == CommitOutcome.COMMITTED ? "Decided commit" : "Decided abort";
          case DecisionLogAnswer.Undecided _ -> "Undecided";
          case DecisionLogAnswer.Completed _, DecisionLogAnswer.Forgotten _ -> "Forgotten";
          case DecisionLogAnswer.EpochTaken(var epoch) -> "EpochTaken[epoch=" + epoch + "]";
          case DecisionLogAnswer.Fenced(var epoch) -> "Fenced[epoch=" + epoch + "]";
          case DecisionLogAnswer.Pruned(var epoch) -> "Pruned[epoch=" + epoch + "]";
        };
    return words.hashCode();
  }

  private DecisionLogAnswer resolve(DecisionCommand.Resolve resolve) {
    DecisionLogAnswer answer =
        log.apply(
            new DecisionLogCommand.Decide(resolve.transaction(), CommitOutcome.ABORTED, List.of()));
    if (resolutions.size() == RESOLUTIONS_MAX) {
      resolutions.removeFirst();
    }
    resolutions.add(
        new Resolution(resolve.transaction(), resolve.reason(), resolve.wallMillis(), answer));
    return answer;
  }

  /// Copies the record of each transaction that is not pruned, of which there are some thousands.
  @Override
  public View view() {
    DecisionLog.Contents contents = log.contents();
    List<Resolution> done = resolutions();
    return stream -> {
      Encoder out = new Encoder();
      out.u8(DecisionCommand.VERSION);
      DecisionFormat.write(contents, out);
      DecisionFormat.writeResolutions(done, out);
      out.writeTo(stream);
    };
  }

  @Override
  public Runnable load(InputStream stream) throws IOException {
    Decoder<IOException> in = Decoder.of(stream);
    DecisionFormat.require(DecisionCommand.VERSION, in);
    DecisionLog loaded = new DecisionLog(DecisionFormat.readContents(in));
    List<Resolution> done = DecisionFormat.readResolutions(in);
    return () -> {
      log = loaded;
      resolutions = new ArrayList<>(done);
    };
  }
}
