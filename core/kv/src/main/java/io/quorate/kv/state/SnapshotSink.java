package io.quorate.kv.state;

import java.nio.ByteBuffer;

/// Receives the chunks of a snapshot.
@FunctionalInterface
public interface SnapshotSink {

  /// Receives the next chunk of at least one byte. The boundaries between chunks have no meaning; a
  /// reader may divide the bytes differently. An exception ends the writing of the snapshot.
  ///
  /// @param chunk has an array, which is overwritten after this method returns
  void accept(ByteBuffer chunk);
}
