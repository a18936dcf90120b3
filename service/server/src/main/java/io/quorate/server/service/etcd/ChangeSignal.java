package io.quorate.server.service.etcd;

import io.quorate.bytes.Bytes;
import io.quorate.kv.watch.WatchOutput;
import io.quorate.kv.watch.WatchRequest;
import io.quorate.kv.watch.WatchStream;
import io.quorate.kv.watch.Watchers;
import io.quorate.server.keyspace.watch.WatchDispatcher;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs an action once, when keys have changed. It also runs when nobody can tell any more whether
/// they have, so the action reads them again.
final class ChangeSignal implements WatchOutput<byte[]> {
  private final WatchDispatcher<byte[]> dispatcher;
  private final Runnable onChange;
  private final Consumer<String> onFailure;

  // Used by the dispatcher only.
  private @Nullable WatchStream<byte[]> stream;
  private boolean done;

  private ChangeSignal(
      WatchDispatcher<byte[]> dispatcher, Runnable onChange, Consumer<String> onFailure) {
    this.dispatcher = dispatcher;
    this.onChange = onChange;
    this.onFailure = onFailure;
  }

  /// @param request the awaited changes
  /// @return cancels the signal
  static Runnable await(
      WatchDispatcher<byte[]> dispatcher,
      WatchRequest request,
      Runnable onChange,
      Consumer<String> onFailure) {
    ChangeSignal signal = new ChangeSignal(dispatcher, onChange, onFailure);
    dispatcher.submit(watchers -> {
      if (!signal.done) {
        WatchStream<byte[]> opened = watchers.open(signal);
        signal.stream = opened;
        watchers.create(opened, 1, request);
      }
    });
    return () -> dispatcher.submit(signal::close);
  }

  /// The next change of one key: its deletion, if it exists.
  static WatchRequest deletionOf(Bytes key, long from) {
    return new WatchRequest(key, Bytes.EMPTY, from, false, false, true, false, true);
  }

  /// The next change of a range.
  static WatchRequest changeOf(Bytes first, Bytes end, long from) {
    return new WatchRequest(first, end, from, false, true, true, false, true);
  }

  private void close(Watchers<byte[]> watchers) {
    done = true;
    if (stream != null) {
      watchers.close(stream);
    }
  }

  private void signal() {
    if (!done) {
      done = true;
      dispatcher.submit(this::close);
      onChange.run();
    }
  }

  @Override
  public boolean isReady(long bytes) {
    return true;
  }

  @Override
  public void created(long id, long revision) {}

  @Override
  public void events(long id, long revision, List<byte[]> events) {
    signal();
  }

  @Override
  public void part(long id, long revision, List<byte[]> events) {
    signal();
  }

  @Override
  public void tooLarge(long id, long revision) {
    signal();
  }

  @Override
  public void compacted(long id, long compactRevision) {
    signal();
  }

  @Override
  public void lost(long id) {
    signal();
  }

  @Override
  public void cancelled(long id, long revision) {}

  @Override
  public void progress(long id, long revision) {}

  @Override
  public void progress(long revision) {}

  @Override
  public void ended(String reason) {
    if (!done) {
      done = true;
      onFailure.accept(reason);
    }
  }
}
