package io.quorate.server.port;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bytes.Bytes;
import io.quorate.bytes.JsonText;
import io.quorate.server.cluster.Member;
import io.quorate.server.flags.EtcdVersion;
import java.util.List;
import java.util.function.Supplier;

/// The pages that etcd serves at the address for peers: `/members` and `/version`.
public final class PeerPages {
  private final long clusterId;
  private final Supplier<List<Member>> members;

  public PeerPages(long clusterId, Supplier<List<Member>> members) {
    this.clusterId = clusterId;
    this.members = members;
  }

  /// The complete response to a GET request.
  public Bytes response(String path) {
    return switch (path) {
      case "/version" -> response("200 OK", EtcdVersion.PAGE);
      case "/members" ->
          response(
              "200 OK", JsonText.of(members.get().stream().map(PeerPages::json).toList()) + "\n");
      default -> response("404 Not Found", JsonText.object().with("message", "not found") + "\n");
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

  private static JsonText json(Member member) {
    JsonText json =
        JsonText.object()
            .with("id", new JsonText.Raw(Long.toUnsignedString(member.id())))
            .with("peerURLs", member.peerUrls());
    if (member.learner()) {
      json.with("isLearner", true);
    }
    return json.with("name", member.name()).with("clientURLs", member.clientUrls());
  }
}
