package io.quorate.cli.status;

import io.quorate.client.EtcdClient;
import io.quorate.client.EtcdException;
import java.util.Map;
import java.util.TreeMap;

/// The names of members by their hexadecimal IDs.
public final class MemberNames {
  private MemberNames() {}

  /// As the client's server knows them. Names only help to read the output, so there are none if
  /// the server does not answer.
  public static Map<String, String> of(EtcdClient client) {
    Map<String, String> names = new TreeMap<>();
    try {
      client
          .members()
          .forEach(member -> {
            if (!member.name().isEmpty()) {
              names.put(Long.toHexString(member.id()), member.name());
            }
          });
    } catch (EtcdException _) {
      // the output has the IDs
    }
    return names;
  }
}
