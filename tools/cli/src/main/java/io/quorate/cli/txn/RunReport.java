package io.quorate.cli.txn;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.bytes.Bytes;
import io.quorate.cli.BinaryText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a transaction, for output.
///
/// @param outcome `committed`, `condition-not-met`, `failed` or `unknown`
/// @param reason why, unless it is committed
/// @param reads the values that its gets returned
record RunReport(
    String outcome,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String reason,
    List<Read> reads) {
  RunReport {
    reads = List.copyOf(reads);
  }

  /// @param value null if the key does not exist
  /// @param valueBase64 the exact value; absent if it is text
  record Read(
      String keyspace,
      String key,
      @Nullable String value,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String valueBase64) {
    static Read of(TransactionScript.Read read) {
      return new Read(
          read.operand().keyspace(),
          read.operand().key().toUtf8(),
          read.value().map(Bytes::toUtf8).orElse(null),
          read.value().map(BinaryText::base64).orElse(null));
    }

    @Override
    public String toString() {
      return keyspace + "/" + key + (value == null ? " does not exist" : " = " + value);
    }
  }
}
