package io.quorate.server.call;

import io.quorate.server.call.audit.AuditLine;
import io.quorate.server.flags.AuditOptions.Topic;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the audit log records of a method. A request that [changes nothing][Effect#isChange] is not
/// recorded, unless it is a login or a download.
public sealed interface Audit<Q, A> {
  record Never<Q, A>() implements Audit<Q, A> {}

  /// @param user the name that a request tries
  record Login<Q, A>(Function<Q, String> user) implements Audit<Q, A> {}

  /// A stream with all keys of the selected keyspaces, and the hashes of passwords.
  record Download<Q, A>() implements Audit<Q, A> {}

  record Changes<Q, A>(Topic topic, Fields<Q, A> fields) implements Audit<Q, A> {}

  /// Describes the changes of a request, one line for each. Each field is copied by name, so that
  /// no value, password or hash can reach the log.
  interface Fields<Q, A> {
    /// @param keyspace the one that the call has selected
    /// @param response null if there is none, or if it is sent in parts
    Stream<AuditLine> of(Q request, String keyspace, @Nullable A response);
  }

  static <Q, A> Audit<Q, A> never() {
    return new Never<>();
  }

  /// One line, from the request and the selected keyspace.
  static <Q, A> Audit<Q, A> administration(BiFunction<Q, String, AuditLine> fields) {
    return new Changes<>(
        Topic.ADMINISTRATION, (request, keyspace, _) -> Stream.of(fields.apply(request, keyspace)));
  }

  static <Q, A> Audit<Q, A> keys(Fields<Q, A> fields) {
    return new Changes<>(Topic.KEYS, fields);
  }
}
