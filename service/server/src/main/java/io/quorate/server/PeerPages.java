package io.quorate.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.JsonText;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.EtcdVersion;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The pages that etcd serves at the address for peers: `/members` and `/version`.
final class PeerPages {
  private final long clusterId;
  private final Supplier<List<Member>> members;

  PeerPages(long clusterId, Supplier<List<Member>> members) {
    this.clusterId = clusterId;
    this.members = members;
  }

  /// The complete response to a GET request.
  Bytes response(String path) {
    return switch (path) {
      case "/version" -> response("200 OK", EtcdVersion.PAGE);
      case "/members" ->
          response(
              "200 OK",
              members.get().stream()
                  .map(PeerPages::json)
                  .collect(Collectors.joining(",", "[", "]\n")));
      default -> response("404 Not Found", "{\"message\":\"not found\"}\n");
    };
  }

  private Bytes response(String status, String json) {
    return Bytes.utf8(
        """
        HTTP/1.1 %s\r
        Content-Type: application/json\r
        Content-Length: %d\r
        X-Etcd-Cluster-ID: %x\r
        Connection: close\r
        \r
        %s\
        """
            .formatted(status, json.getBytes(UTF_8).length, clusterId, json));
  }

  private static String json(Member member) {
    return "{\"id\":%s,\"peerURLs\":%s%s,\"name\":%s,\"clientURLs\":%s}"
        .formatted(
            Long.toUnsignedString(member.id()),
            json(member.peerUrls()),
            member.learner() ? ",\"isLearner\":true" : "",
            JsonText.quote(member.name()),
            json(member.clientUrls()));
  }

  private static String json(List<String> texts) {
    return texts.stream().map(JsonText::quote).collect(Collectors.joining(",", "[", "]"));
  }
}
