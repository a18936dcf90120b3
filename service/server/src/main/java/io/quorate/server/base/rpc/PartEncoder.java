package io.quorate.server.base.rpc;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorate.kv.KeyValue;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Writes one long response in the format of a transport, as a [ResponseCursor] passes through it.
/// Used by one thread at a time.
public interface PartEncoder {
  String GRPC = "grpc";

  /// Names the format, so that another member can encode the response of a forwarded call.
  default String format() {
    return GRPC;
  }

  /// Whether the format can have a response of this length. It may take a pass over the keys.
  default boolean fits(ResponseShape response) {
    return true;
  }

  /// Begins the response, or an element of the long field of the open message.
  ///
  /// @param field that long field; null for the response itself
  /// @param isFirst whether the field has no element yet
  void open(ResponseShape message, @Nullable FieldDescriptor field, boolean isFirst)
      throws IOException;

  /// Adds a key-value to the long field of the open message.
  void add(KeyValue kv, FieldDescriptor field, boolean isFirst) throws IOException;

  /// Ends the open message.
  ///
  /// @param isEmpty whether its long field has no element
  void close(ResponseShape message, boolean isEmpty) throws IOException;

  /// Returns what was written since the last part.
  byte[] takePart() throws IOException;

  /// After a failure: the next bytes that must follow the last part so that the client learns of
  /// the failure. Empty at their end.
  default byte[] padding() {
    return new byte[0];
  }
}
