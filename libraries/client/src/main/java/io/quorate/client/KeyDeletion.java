package io.quorate.client;

import io.quorate.bytes.Bytes;
import java.util.concurrent.CompletableFuture;

/// Waits until a key is deleted.
final class KeyDeletion {
  private final Watch watch;
  private final CompletableFuture<Void> deleted = new CompletableFuture<>();

  private KeyDeletion(Watch watch) {
    this.watch = watch;
  }

  /// A compaction may have removed the event, so it counts, too.
  ///
  /// @param revision of the first change that matters
  /// @param end nobody waits any more when it has ended
  /// @return fails if the watch ends
  static CompletableFuture<Void> await(
      UnaryCalls calls, Bytes key, long revision, CompletableFuture<?> end) {
    return Watch.start(calls, KeyRange.key(key), WatchOptions.DEFAULT.fromRevision(revision))
        .thenCompose(watch -> {
          KeyDeletion deletion = new KeyDeletion(watch);
          var unused = end.whenComplete((result, error) -> watch.close());
          deletion.next();
          return deletion.deleted.whenComplete((nothing, error) -> watch.close());
        });
  }

  private void next() {
    var unused =
        watch
            .next(new CompletableFuture<>())
            .whenComplete((result, error) -> {
              if (error != null) {
                deleted.completeExceptionally(error);
              } else if (result instanceof WatchResult.Changed changed
                  && changed.events().stream().allMatch(WatchEvent.Put.class::isInstance)) {
                next();
              } else {
                deleted.complete(null);
              }
            });
  }
}
