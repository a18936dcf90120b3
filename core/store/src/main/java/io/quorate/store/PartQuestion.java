package io.quorate.store;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.Decoder;
import io.quorate.bytes.Encoder;
import io.quorate.kv.KeyValue;
import io.quorate.kv.LostValueException;
import io.quorate.kv.UnavailableValueException;
import io.quorate.kv.mvcc.ChangeLog.LoggedChange;
import io.quorate.runtime.UnavailableStateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The changes that another member misses, and asks for.
///
/// The answer is a page with those that are here, as far as they fit into a message. The member
/// asks for the others again. If all members do without these changes, the answer is the deletion
/// of an empty key. Its revision is the log entry since which they do.
record PartQuestion(List<ChangeId> changes) {
  static final int CHANGES_MAX = 1000;
  static final int ANSWER_BYTES_MAX = 256 << 10;

  private static final class MalformedQuestionException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedQuestionException(String message) {
      super(message);
    }
  }

  Bytes encode() {
    Encoder out = new Encoder();
    changes.forEach(change -> out.varint(change.revision()).varint(change.sub()));
    return out.toBytes();
  }

  static PartQuestion decode(Bytes encoded) {
    Decoder<MalformedQuestionException> in = Decoder.of(encoded, MalformedQuestionException::new);
    List<ChangeId> changes = new ArrayList<>();
    try {
      while (!in.atEnd()) {
        changes.add(new ChangeId(in.varint(), (int) in.varint()));
      }
    } catch (MalformedQuestionException _) {
      // from a member with a later release
    }
    return new PartQuestion(changes);
  }

  /// Reads what is here.
  ///
  /// @param revision the present one. Later changes are still to come
  /// @param lost the changes that all members do without, and since which log entry
  /// @throws UnavailableStateException if nothing is, but may be later, or after a restart
  Bytes answer(LogView log, long revision, Map<ChangeId, Long> lost) {
    List<LoggedChange> found = new ArrayList<>();
    long bytes = 0;
    long lostSince = 0;
    boolean mayBeHereLater = false;
    for (ChangeId change : changes) {
      if (bytes >= ANSWER_BYTES_MAX) {
        break;
      }
      if (change.revision() > revision) {
        mayBeHereLater = true;
        continue;
      }
      LoggedChange here = null;
      try {
        here = log.find(change.revision(), change.sub());
      } catch (LostValueException | UnavailableValueException _) {
        mayBeHereLater |= !log.isRecordedAsMissing(change);
      }
      if (here == null) {
        lostSince = Math.max(lostSince, lost.getOrDefault(change, Long.MAX_VALUE));
      } else {
        found.add(here);
        bytes += here.kv().key().length() + here.kv().value().length();
      }
    }
    if (!found.isEmpty()) {
      return OpenPage.of(found).content();
    }
    if (mayBeHereLater) {
      throw new UnavailableStateException(
          new IllegalStateException("a page cannot be read, or a change is still to come"));
    }
    return lostSince > 0 && lostSince < Long.MAX_VALUE
        ? OpenPage.of(List.of(LoggedChange.of(KeyValue.deletion(Bytes.EMPTY, lostSince), 0, null)))
            .content()
        : Bytes.EMPTY;
  }
}
