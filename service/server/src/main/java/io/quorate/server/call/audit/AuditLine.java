package io.quorate.server.call.audit;

import com.google.protobuf.ByteString;
import io.quorate.bytes.KeyText;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.spi.LoggingEventBuilder;

/// The fields of one line of the audit log, in order. The log's format escapes control characters.
public final class AuditLine {
  private static final int TEXT_LENGTH_MAX = 256;
  private static final int KEY_BYTES_MAX = 1024;
  private static final String CUT = "...";

  public enum Result {
    SUCCESS,
    /// The request has certainly had no effect.
    FAILURE,
    UNKNOWN
  }

  private final Map<String, Object> fields = new LinkedHashMap<>();

  public AuditLine() {}

  public AuditLine with(String name, Object value) {
    fields.put(name, value);
    return this;
  }

  public AuditLine with(Result result) {
    return with("result", result.name().toLowerCase(Locale.ROOT));
  }

  /// Adds text whose length a client decides, and cuts it.
  public AuditLine withText(String name, String text) {
    return with(
        name, text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + CUT : text);
  }

  public AuditLine withIf(boolean isPresent, String name, Object value) {
    return isPresent ? with(name, value) : this;
  }

  /// Adds the id of a member or lease as etcdctl prints it, unless it is 0.
  public AuditLine withId(String name, long id) {
    return withIf(id != 0, name, Long.toHexString(id));
  }

  /// Adds a key, unless it is empty.
  public AuditLine withKey(String name, ByteString key) {
    String text =
        KeyText.escape(key.substring(0, Math.min(key.size(), KEY_BYTES_MAX)).toByteArray());
    return withIf(!key.isEmpty(), name, text + (key.size() > KEY_BYTES_MAX ? CUT : ""));
  }

  public AuditLine withRange(ByteString key, ByteString end) {
    return withKey("key", key).withKey("range_end", end);
  }

  public AuditLine withAll(AuditLine other) {
    fields.putAll(other.fields);
    return this;
  }

  public void log(LoggingEventBuilder event, String message) {
    LoggingEventBuilder line = event;
    for (Map.Entry<String, Object> field : fields.entrySet()) {
      line = line.addKeyValue(field.getKey(), field.getValue());
    }
    line.log(message);
  }

  @Override
  public String toString() {
    return fields.toString();
  }
}
