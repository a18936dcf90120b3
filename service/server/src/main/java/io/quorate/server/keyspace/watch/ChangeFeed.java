package io.quorate.server.keyspace.watch;

import io.quorate.kv.Changes;
import io.quorate.kv.state.KvStore;
import io.quorate.server.base.rpc.Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Hands the changes of a keyspace from the node's thread, which makes them, to the thread that
/// delivers them to watchers. The node's thread never waits.
///
/// A compaction removes changes that the watchers may not have got yet. So each compaction begins a
/// new period, and the reader first finishes the last state of the previous one.
public final class ChangeFeed {
  /// The reason for the [end][#end(String)] of a replica whose keyspace lives on at other members.
  public static final String MOVED = Errors.MOVED;

  /// The time between two compactions.
  private static final class Period {
    volatile Changes latest;
    volatile @Nullable Period next;

    Period(Changes first) {
      this.latest = first;
    }
  }

  private volatile Period current;
  private volatile Runnable listener = () -> {};
  private volatile @Nullable String endReason;

  public ChangeFeed(Changes first) {
    this.current = new Period(first);
  }

  /// Publishes the present state of the keyspace. Called on the node's thread after each command.
  public void publish(Changes changes) {
    Period period = current;
    if (changes.compactRevision() == period.latest.compactRevision()) {
      period.latest = changes;
    } else {
      Period next = new Period(changes);
      period.next = next;
      current = next;
    }
    listener.run();
  }

  /// Publishes the state of the last publication again. The former object may keep files open that
  /// have been replaced.
  public void renew(Changes changes) {
    current.latest = changes;
  }

  /// Ends all watchers, because the keyspace was dropped, and frees the memory of its changes.
  public void end() {
    end(String.valueOf(Errors.DROPPED.getDescription()));
  }

  /// As [#end()]. Watchers are told the reason of the first call.
  public void end(String reason) {
    if (endReason == null) {
      endReason = reason;
    }
    current = new Period(new KvStore().changes());
    listener.run();
  }

  public boolean isEnded() {
    return endReason != null;
  }

  @Nullable String endReason() {
    return endReason;
  }

  /// Sets what is called on the node's thread after each publication. It must be quick.
  void onChange(Runnable listener) {
    this.listener = listener;
  }

  Changes latest() {
    return current.latest;
  }

  /// The revision of the last published state.
  public long revision() {
    return current.latest.revision();
  }

  public Reader reader() {
    return new Reader(current);
  }

  /// Reads all changes in spite of compactions, as long as it is used regularly. It keeps what it
  /// has not read in memory.
  public static final class Reader {
    private Period period;

    /// The revision after which [#keepAfter] has found changes expired.
    private long lostAfter = -1;

    private Reader(Period period) {
      this.period = period;
    }

    /// The last state of each period that this reader has not left, the oldest first.
    public List<Changes> states() {
      List<Changes> states = new ArrayList<>();
      for (Period each = period; each != null; each = each.next) {
        states.add(each.latest);
      }
      return states;
    }

    /// Leaves all periods but the last ones, although they were not read.
    public void keepLast(int periods) {
      for (int left = states().size(); left > periods; left--) {
        period = Objects.requireNonNull(period.next);
      }
    }

    /// Keeps the periods for a client that has everything up to `revision`. If the next changes
    /// have expired, the later ones are of no use to it. They are not kept until it names another
    /// revision, or they would displace the files of other readers.
    ///
    /// @return false if the changes have expired since the last call
    public boolean keepAfter(long revision) {
      var _ = after(revision);
      boolean hasExpired = revision != lostAfter && isExpiredAfter(revision);
      if (hasExpired || revision == lostAfter) {
        lostAfter = revision;
        keepLast(1);
      }
      return !hasExpired;
    }

    /// The last state is left out: it is renewed when its files are replaced.
    private boolean isExpiredAfter(long revision) {
      for (Period each = period, next = each.next; next != null; each = next, next = each.next) {
        if (next.latest.compactRevision() > revision) {
          return each.latest.isExpiredFrom(revision + 1);
        }
      }
      return false;
    }

    /// Returns the state to deliver next to someone who has everything up to `revision`.
    public Changes after(long revision) {
      while (true) {
        Period next = period.next; // read first: if there is one, `latest` does not change any more
        Changes latest = period.latest;
        if (next == null || revision < latest.revision()) {
          return latest;
        }
        period = next;
      }
    }
  }
}
