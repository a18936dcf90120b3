package io.quorate.client;

import static org.apiguardian.api.API.Status.STABLE;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.api.observation.Observation;
import io.quorate.api.observation.ServerId;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;

/// An event of a server; see the service `quorate.v1.Observations`.
///
/// @param sequence grows by one with each event; begins again when the server starts
/// @param at by the server's clock
/// @param group the group that it is about, or 0
/// @param kind such as `leader_elected`
/// @param facts details by name: numbers, text, booleans, or lists of text; ids of servers are in
///   hexadecimal
@API(status = STABLE)
public record ServerEvent(
    long sequence, Instant at, long group, String kind, Map<String, Object> facts) {
  /// The kind of an event that this client does not know, because it is too old.
  private static final String UNKNOWN = "unknown";

  public ServerEvent {
    facts = Collections.unmodifiableMap(new LinkedHashMap<>(facts));
  }

  static ServerEvent of(Observation said) {
    FieldDescriptor what =
        said.getOneofFieldDescriptor(Observation.getDescriptor().getOneofs().get(0));
    Map<String, Object> facts = new LinkedHashMap<>();
    if (what != null) {
      Message details = (Message) said.getField(what);
      for (FieldDescriptor field : details.getDescriptorForType().getFields()) {
        facts.put(field.getName(), fact(details.getField(field)));
      }
    }
    return new ServerEvent(
        said.getSequence(),
        Instant.ofEpochMilli(said.getAtMs()),
        said.getGroup(),
        what == null ? UNKNOWN : what.getName(),
        facts);
  }

  private static Object fact(Object value) {
    if (value instanceof ServerId server) {
      return Long.toHexString(server.getId());
    }
    return value instanceof List<?> several
        ? several.stream().map(ServerEvent::fact).toList()
        : value;
  }
}
