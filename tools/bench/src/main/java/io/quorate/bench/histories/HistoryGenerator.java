package io.quorate.bench.histories;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// Simulates clients of one object. In each step a random client calls an operation, or its
/// operation takes effect, or it gets its answer.
final class HistoryGenerator {
  /// @param changesPercent operations that change the object, among all
  /// @param unknownPercent operations whose outcome stays unknown; half of them happen
  /// @param values the number of different values; 0 means that each value is written once
  /// @param violated whether a late answer is wrong. With few values, an early change then writes
  ///   an extra value, which no other change writes
  record OperationMix(int changesPercent, int unknownPercent, int values, boolean violated) {}

  /// The request of a client.
  ///
  /// @param argument in EDN, `nil` if it changes nothing
  record Request(
      long process, boolean changes, boolean unknown, boolean happens, String argument) {}

  private static final class Client {
    long process;
    @Nullable Request request;
    String name = "";
    Optional<String> answer = Optional.empty();
  }

  private final int total;
  private final OperationMix mix;
  private final RandomGenerator random;
  private final List<Client> clients = new ArrayList<>();
  private boolean marked;
  private long processes;
  private int called;

  HistoryGenerator(int clients, int total, OperationMix mix, long seed) {
    this.total = total;
    this.mix = mix;
    this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (int i = 0; i < clients; i++) {
      Client client = new Client();
      client.process = processes++;
      this.clients.add(client);
    }
  }

  /// @param out takes one event after the other, in EDN
  void run(SharedObject object, Consumer<String> out) {
    while (called < total) {
      Client client = clients.get(random.nextInt(clients.size()));
      Request request = client.request;
      if (request == null) {
        call(client, object, out);
      } else if (client.answer.isEmpty()) {
        client.answer = object.apply(request);
      } else {
        answer(client, request, out);
      }
    }
  }

  private void call(Client client, SharedObject object, Consumer<String> out) {
    called++;
    boolean changes = random.nextInt(100) < mix.changesPercent();
    boolean unknown = random.nextInt(100) < mix.unknownPercent();
    boolean happens = !unknown || random.nextBoolean();
    long value = value(changes && !unknown);
    String argument =
        object.argument(client.process, changes ? Optional.of(value) : Optional.empty(), random);
    Request request = new Request(client.process, changes, unknown, happens, argument);
    client.request = request;
    client.name = object.name(request);
    out.accept(event(client, "invoke", argument));
  }

  private long value(boolean happens) {
    if (mix.values() == 0) {
      return called;
    }
    if (mix.violated() && !marked && happens) {
      marked = true;
      return mix.values();
    }
    return random.nextInt(mix.values());
  }

  private void answer(Client client, Request request, Consumer<String> out) {
    if (request.unknown()) {
      out.accept(event(client, "info", request.argument()));
      client.process = processes++;
    } else {
      out.accept(event(client, "ok", client.answer.orElseThrow()));
    }
    client.request = null;
    client.answer = Optional.empty();
  }

  private static String event(Client client, String type, String value) {
    return "{:process %d, :type :%s, :f :%s, :value %s}"
        .formatted(client.process, type, client.name, value);
  }
}
