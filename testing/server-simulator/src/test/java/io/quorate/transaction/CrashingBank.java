package io.quorate.transaction;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bytes.Bytes;
import io.quorate.checker.History;
import io.quorate.checker.Limit;
import io.quorate.checker.Nil;
import io.quorate.checker.Operation;
import io.quorate.checker.Verdict;
import io.quorate.checker.order.Linearizable;
import io.quorate.checker.specification.Specification;
import io.quorate.kv.Command;
import io.quorate.kv.KvOperation;
import io.quorate.kv.KvResponse;
import io.quorate.kv.ReadSetEntry;
import io.quorate.kv.TransactionPart;
import io.quorate.protocol.EngineName;
import io.quorate.runtime.Outcome;
import io.quorate.simulator.world.Machine;
import io.quorate.simulator.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Transfers between accounts in several keyspaces while nodes, with their coordinators and
/// leaders, crash and restart. The total must stay the same, the history must be strict
/// serializable, which is linearizable with all accounts as one object, and no lock may be left at
/// the end.
///
/// Unlike in the simulations of whole servers, epochs are short, so crashes also meet their ends.
final class CrashingBank implements AutoCloseable {
  private static final int TELLERS = 6;
  private static final int EACH = 100;
  private static final int ACCOUNTS_EACH = 2;
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(3);

  private record Account(String keyspace, Bytes key) {
    @Override
    public String toString() {
      return keyspace + "/" + key.toUtf8();
    }
  }

  /// What a transaction has read, and what it has written.
  private record Transfer(Map<Account, Integer> read, Map<Account, Integer> written) {}

  private record Balances() implements Specification<Map<Account, Integer>> {
    @Override
    public Map<Account, Integer> initial() {
      Map<Account, Integer> all = new HashMap<>();
      ACCOUNTS.forEach(account -> all.put(account, EACH));
      return all;
    }

    @Override
    public Optional<Map<Account, Integer>> apply(Map<Account, Integer> state, Operation operation) {
      Transfer transfer = (Transfer) operation.argument();
      for (Map.Entry<Account, Integer> each : transfer.read.entrySet()) {
        if (!each.getValue().equals(state.get(each.getKey()))) {
          return Optional.empty();
        }
      }
      Map<Account, Integer> after = new HashMap<>(state);
      after.putAll(transfer.written);
      return Optional.of(after);
    }

    @Override
    public boolean readsOnly(Operation operation) {
      return ((Transfer) operation.argument()).written.isEmpty();
    }
  }

  private static final List<Account> ACCOUNTS = accounts();

  private static List<Account> accounts() {
    List<Account> accounts = new ArrayList<>();
    for (String keyspace : TransactionNodes.KEYSPACES) {
      for (int i = 0; i < ACCOUNTS_EACH; i++) {
        accounts.add(new Account(keyspace, Bytes.utf8("account" + i)));
      }
    }
    return accounts;
  }

  private final TransactionNodes cluster;
  private final World world;
  private final SplittableRandom random;
  private final List<Operation> history = new ArrayList<>();
  private int place;
  private long processes;
  private int committed;
  private boolean closing;

  CrashingBank(long seed, EngineName engine) {
    cluster = new TransactionNodes(seed, 3, TransactionNodes.OPTIONS, engine);
    world = cluster.world;
    random = new SplittableRandom(seed);
  }

  @Override
  public void close() {
    cluster.close();
  }

  /// Runs and checks the transfers, and returns the number of committed transactions.
  int run() {
    open();
    for (int teller = 0; teller < TELLERS; teller++) {
      work(++processes);
    }
    for (int crash = 0; crash < 6; crash++) {
      world.advance(Duration.ofMillis(200 + random.nextInt(900)));
      Machine machine = world.machine(1 + random.nextInt(3));
      machine.losePower();
      world.advance(Duration.ofMillis(random.nextInt(800)));
      machine.start();
    }
    closing = true;
    world.advance(Duration.ofSeconds(5));
    assertThat(cluster.prepared()).as("still locked").isEmpty();
    assertThat(sum()).isEqualTo(ACCOUNTS.size() * EACH);
    history.sort(Comparator.comparingInt(Operation::call));
    assertThat(new Linearizable(new Balances()).check(new History(history), Limit.ordinary()))
        .isEqualTo(new Verdict.Holds());
    return committed;
  }

  private void open() {
    List<TransactionResult> endings = new ArrayList<>();
    Map<String, TransactionPart> parts = new TreeMap<>();
    for (Account account : ACCOUNTS) {
      parts.merge(
          account.keyspace, TransactionNodes.writing(put(account, EACH)), CrashingBank::both);
    }
    cluster.first().coordinator().commit(Transaction.of(parts), endings::add);
    world.await("the bank opens", Duration.ofSeconds(5), () -> !endings.isEmpty());
    assertThat(endings.getFirst()).isInstanceOf(TransactionResult.Committed.class);
  }

  private static Command.Put put(Account account, int balance) {
    return new Command.Put(account.key, Bytes.utf8(String.valueOf(balance)));
  }

  private static TransactionPart both(TransactionPart one, TransactionPart other) {
    List<ReadSetEntry> seen = new ArrayList<>(one.readSet());
    seen.addAll(other.readSet());
    List<KvOperation.Write> writes = new ArrayList<>(one.writes());
    writes.addAll(other.writes());
    return new TransactionPart(seen, writes);
  }

  private int sum() {
    return ACCOUNTS.stream()
        .mapToInt(
            account -> Integer.parseInt(cluster.value(account.keyspace, account.key.toUtf8())))
        .sum();
  }

  // ---- clients

  private void work(long process) {
    world.after(
        random.nextInt(3_000_000),
        () -> {
          if (closing) {
            return;
          }
          if (random.nextInt(3) == 0) {
            new ReadClient(process).begin();
          } else {
            new TransferClient(process).begin();
          }
        });
  }

  /// A plain read of a whole keyspace. Two such reads, also of different keyspaces, must not see
  /// two transfers in different orders.
  private final class ReadClient {
    private static final KvOperation.Range ALL =
        new KvOperation.Range(Bytes.utf8("a"), Bytes.utf8("b"));

    private final long process;
    private final String keyspace =
        TransactionNodes.KEYSPACES.get(random.nextInt(TransactionNodes.KEYSPACES.size()));
    private final int called = place++;
    private boolean over;

    ReadClient(long process) {
      this.process = process;
    }

    void begin() {
      world.after(CLIENT_TIMEOUT.toNanos(), () -> end(Optional.empty()));
      List<TransactionNodes.Host> processes = cluster.running();
      TransactionNodes.Host node = processes.get(random.nextInt(processes.size()));
      node.keyspace(keyspace)
          .<KvResponse.Range>read(
              ALL,
              store -> node.inMemory((KvResponse.Range) store.range(ALL)),
              outcome ->
                  end(
                      outcome instanceof Outcome.Done<KvResponse.Range>(var found, _)
                          ? Optional.of(found)
                          : Optional.empty()));
    }

    private void end(Optional<KvResponse.Range> found) {
      if (!over) {
        over = true;
        found.ifPresent(this::remember);
        work(process);
      }
    }

    private void remember(KvResponse.Range found) {
      Map<Account, Integer> read = new HashMap<>();
      found
          .kvs()
          .forEach(kv ->
              read.put(new Account(keyspace, kv.key()), Integer.parseInt(kv.value().toUtf8())));
      history.add(
          new Operation(process, "look", new Transfer(read, Map.of()), Nil.NIL, called, place++));
    }
  }

  /// One transaction at a node. If the node crashes meanwhile, the client gets no answer.
  private final class TransferClient {
    private final long process;
    private final TransactionNodes.Host node;
    private final List<Account> accounts = random.nextInt(5) == 0 ? ACCOUNTS : two();
    private final Map<Account, KvResponse.Range> found = new HashMap<>();
    private final int called = place++;
    private Optional<Transfer> asked = Optional.empty();
    private boolean over;

    TransferClient(long process) {
      this.process = process;
      List<TransactionNodes.Host> nodes = cluster.running();
      this.node = nodes.get(random.nextInt(nodes.size()));
    }

    private List<Account> two() {
      int first = random.nextInt(ACCOUNTS.size());
      int second = (first + 1 + random.nextInt(ACCOUNTS.size() - 1)) % ACCOUNTS.size();
      return List.of(ACCOUNTS.get(first), ACCOUNTS.get(second));
    }

    void begin() {
      world.after(
          CLIENT_TIMEOUT.toNanos(), () -> end(new TransactionResult.Unknown(Optional.empty())));
      for (Account account : accounts) {
        KvOperation.Range request = new KvOperation.Range(account.key);
        node.keyspace(account.keyspace)
            .<KvResponse.Range>read(
                request,
                store -> node.inMemory((KvResponse.Range) store.range(request)),
                outcome -> found(account, outcome));
      }
    }

    private void found(Account account, Outcome<KvResponse.Range> outcome) {
      if (outcome instanceof Outcome.Done<KvResponse.Range>(var response, _)) {
        found.put(account, response);
        if (found.size() == accounts.size()) {
          commit();
        }
      } else {
        end(
            new TransactionResult.Aborted(
                new TransactionResult.AbortReason.Unavailable("no answer")));
      }
    }

    private KvResponse.Range found(Account account) {
      return requireNonNull(found.get(account));
    }

    private int read(Account account) {
      return Integer.parseInt(found(account).kvs().getFirst().value().toUtf8());
    }

    private void commit() {
      Map<Account, Integer> read = new HashMap<>();
      accounts.forEach(account -> read.put(account, read(account)));
      Map<Account, Integer> written = new HashMap<>();
      if (accounts.size() == 2) {
        int amount = random.nextInt(10);
        written.put(accounts.get(0), read(accounts.get(0)) - amount);
        written.put(accounts.get(1), read(accounts.get(1)) + amount);
      }
      Map<String, TransactionPart> parts = new TreeMap<>();
      for (Account account : accounts) {
        ReadSetEntry seen = ReadSetEntry.of(account.key, found(account));
        List<KvOperation.Write> writes =
            written.containsKey(account)
                ? List.of(put(account, requireNonNull(written.get(account))))
                : List.of();
        parts.merge(
            account.keyspace, new TransactionPart(List.of(seen), writes), CrashingBank::both);
      }
      asked = Optional.of(new Transfer(read, written));
      node.coordinator()
          .commit(
              new Transaction(
                  new TreeMap<>(parts),
                  new TreeMap<>(),
                  new TreeMap<>(),
                  Transaction.AnswerWhen.DECIDED),
              this::end);
    }

    private void end(TransactionResult result) {
      if (over) {
        return;
      }
      over = true;
      switch (result) {
        case TransactionResult.Committed _ -> {
          committed++;
          remember(place++);
        }
        case TransactionResult.Unknown _ -> remember(Operation.NEVER);
        case TransactionResult.Aborted(TransactionResult.AbortReason.InvalidRequest(var what)) ->
            throw new AssertionError(what);
        case TransactionResult.Aborted(TransactionResult.AbortReason.Refused refused) ->
            throw new AssertionError(refused);
        case TransactionResult.Aborted _ -> {}
      }
      work(result instanceof TransactionResult.Unknown ? ++processes : process);
    }

    private void remember(int answered) {
      asked.ifPresent(transfer ->
          history.add(new Operation(process, "transaction", transfer, Nil.NIL, called, answered)));
    }
  }
}
