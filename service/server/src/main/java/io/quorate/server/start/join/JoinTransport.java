package io.quorate.server.start.join;

import io.quorate.net.HostPort;
import io.quorate.net.InquiryClient;
import io.quorate.net.JoinHandler;
import io.quorate.net.NodeLoop;
import io.quorate.net.tls.Tls;
import io.quorate.server.flags.HttpUrl;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Carries join requests and their answers over peer ports.
public final class JoinTransport implements JoinService.Dialer {
  /// Also for a TLS handshake between two servers that have just started.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final NodeLoop loop;
  private final InquiryClient client;

  public JoinTransport(NodeLoop loop, Tls tls) {
    this.loop = loop;
    this.client = new InquiryClient(loop, tls, TIMEOUT);
  }

  /// @param answers gets each valid request, and whether its sender has shown a certificate
  public static JoinHandler handler(BiFunction<JoinRequest, Boolean, JoinAnswer> answers) {
    return (request, hasCertificate) -> {
      try {
        return answers.apply(JoinRequest.decode(request), hasCertificate).encode();
      } catch (IOException e) {
        return new JoinAnswer.Wait("it cannot read the request: " + e.getMessage()).encode();
      }
    };
  }

  @Override
  public void ask(HostPort address, JoinRequest request, Consumer<JoinAnswer> reply) {
    var _ = begin(List.of(address), request).thenAcceptAsync(reply, loop);
  }

  /// Asks all peers at once, and waits for their answers; not on the loop.
  SortedMap<String, JoinAnswer> askAll(Map<String, List<HttpUrl>> peers, JoinRequest request) {
    Map<String, CompletableFuture<JoinAnswer>> asked = new HashMap<>();
    peers.forEach((name, urls) -> asked.put(name, begin(HttpUrl.hostPorts(urls), request)));
    SortedMap<String, JoinAnswer> answers = new TreeMap<>();
    asked.forEach((name, answer) -> answers.put(name, answer.join()));
    return answers;
  }

  private CompletableFuture<JoinAnswer> begin(List<HostPort> addresses, JoinRequest request) {
    return CompletableFuture.supplyAsync(
        () -> firstAnswer(addresses, request), Thread::startVirtualThread);
  }

  private JoinAnswer firstAnswer(List<HostPort> addresses, JoinRequest request) {
    List<String> failures = new ArrayList<>();
    for (HostPort address : addresses) {
      try {
        return JoinAnswer.decode(client.requestJoin(request.encode(), address));
      } catch (IOException | RuntimeException e) {
        failures.add("%s (%s)".formatted(address, e.getMessage()));
      }
    }
    return new JoinAnswer.Wait("no answer at " + String.join(", ", failures));
  }
}
