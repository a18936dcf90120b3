package io.quorate.simulator.server;

import io.quorate.client.Found;
import io.quorate.simulator.server.inprocess.Reply;
import io.quorate.simulator.server.inprocess.Request;
import io.quorate.simulator.world.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Moves money between accounts in two keyspaces, in transactions like those of the Java client. A
/// body that has read all accounts checks their total, which never changes.
///
/// A body may read values of different moments, and find a wrong total. Its exception reaches the
/// caller only if a commit without writes confirms that all values were valid at one moment.
final class TransferClient extends KeyspaceClient {
  private static final Rule TOTAL = new Rule("TotalNeverChanges");

  private static final String OTHER_KEYSPACE = "other";
  private static final int ACCOUNTS = 3;
  private static final int FIRST_BALANCE = 100;

  /// One of this number of transactions reads only the two accounts that it changes.
  private static final int SHORT_TRANSFERS = 4;

  /// One of this number of attempts may read old values, as the Java client does if it is slow.
  private static final int OLD_READS = 3;

  /// One of this number of bodies takes long. Its reservation may end meanwhile.
  private static final int LONG_BODIES = 6;

  private static final int LONG_BODY_MILLIS_MAX = 1500;

  private record Account(String keyspace, String key) {}

  TransferClient(ServerWorld world) {
    super(world, 150);
  }

  private static List<Account> accounts() {
    List<Account> all = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      all.add(new Account("default", "account" + i));
      all.add(new Account(OTHER_KEYSPACE, "account" + i));
    }
    return all;
  }

  @Override
  void act() {
    List<SimulatedServer> servers = world.running();
    if (servers.isEmpty()) {
      scheduleNext();
      return;
    }
    List<Account> accounts = accounts();
    Collections.shuffle(accounts, Random.from(world.random()));
    boolean isShort = world.random().nextInt(SHORT_TRANSFERS) == 0;
    SimulatedServer server = servers.get(world.random().nextInt(servers.size()));
    new Attempt(server, isShort ? accounts.subList(0, 2) : accounts, 0).read();
  }

  /// One attempt. As with the Java client, all of its requests go to one server.
  private final class Attempt {
    private final SimulatedServer server;
    private final List<Account> accounts;
    private final long turn;
    private final boolean readsOldValues = world.random().nextInt(OLD_READS) == 0;
    private final Map<String, Long> groups = new TreeMap<>();
    private final Map<String, List<Request.Read>> reads = new TreeMap<>();
    private final List<String> balances = new ArrayList<>();

    /// @param accounts to read; the first two are those of the transfer
    /// @param turn the reservation; 0 for none
    Attempt(SimulatedServer server, List<Account> accounts, long turn) {
      this.server = server;
      this.accounts = accounts;
      this.turn = turn;
    }

    private <A> void ask(Request<A> request, String keyspace, Consumer<Reply<A>> reply) {
      world.ask(server, request, keyspace, Map.of(), reply);
    }

    void read() {
      if (balances.size() == accounts.size()) {
        if (world.random().nextInt(LONG_BODIES) == 0) {
          world.after(LONG_BODY_MILLIS_MAX, this::finishBody);
        } else {
          finishBody();
        }
        return;
      }
      Account account = accounts.get(balances.size());
      ask(
          Request.get(account.key, readsOldValues),
          account.keyspace,
          reply -> {
            if (reply.isOk()) {
              add(account, reply.group(), reply.answer().orElseThrow());
              read();
            } else if (reply.code().equals("NOT_FOUND")) {
              ask(
                  Request.createKeyspace(account.keyspace, Optional.empty()),
                  "default",
                  _ -> scheduleNext());
            } else {
              scheduleNext();
            }
          });
    }

    private void add(Account account, long group, Found found) {
      groups.put(account.keyspace, group);
      reads
          .computeIfAbsent(account.keyspace, _ -> new ArrayList<>())
          .add(new Request.Read(account.key, found.revision(), found.count() > 0));
      balances.add(value(found));
    }

    private void finishBody() {
      boolean hasReadAll = accounts.size() == 2 * ACCOUNTS;
      if (balances.stream().allMatch(String::isEmpty) && hasReadAll) {
        commit(accounts, Collections.nCopies(accounts.size(), FIRST_BALANCE));
      } else if (hasReadAll && total() != 2 * ACCOUNTS * FIRST_BALANCE) {
        confirmWrongTotal();
      } else if (balances.contains("")) {
        scheduleNext();
      } else {
        int amount = world.random().nextInt(1, FIRST_BALANCE);
        commit(accounts.subList(0, 2), List.of(balance(0) - amount, balance(1) + amount));
      }
    }

    private int balance(int account) {
      String balance = balances.get(account);
      return balance.isEmpty() ? 0 : Integer.parseInt(balance);
    }

    private int total() {
      int total = 0;
      for (int i = 0; i < balances.size(); i++) {
        total += balance(i);
      }
      return total;
    }

    private void confirmWrongTotal() {
      world.count("wrong totals");
      ask(
          Request.commit(accesses(List.of(), List.of()), turn),
          "default",
          reply -> {
            TOTAL.require(!reply.isOk(), "a body has read %s: %s", accounts, balances);
            next(reply);
          });
    }

    private void commit(List<Account> changed, List<Integer> after) {
      ask(
          Request.commit(accesses(changed, after), turn),
          "default",
          reply -> {
            world.count("transfers: " + reply.code());
            next(reply);
          });
    }

    private List<Request.Access> accesses(List<Account> changed, List<Integer> after) {
      List<Request.Access> accesses = new ArrayList<>();
      groups.forEach((keyspace, group) -> {
        List<Request.Read> read = reads.getOrDefault(keyspace, List.of());
        List<Request.Write> writes = new ArrayList<>();
        for (int i = 0; i < changed.size(); i++) {
          if (changed.get(i).keyspace.equals(keyspace)) {
            writes.add(new Request.Write(changed.get(i).key, after.get(i).toString()));
          }
        }
        accesses.add(new Request.Access(keyspace, group, 0, read, writes));
      });
      return accesses;
    }

    /// Begins again with a reservation if another transaction has changed one of many keys.
    private void next(Reply<?> reply) {
      if (!reply.code().equals("ABORTED") || accounts.size() == 2 || isStopped()) {
        scheduleNext();
        return;
      }
      List<Request.Access> accesses = accesses(accounts.subList(0, 2), List.of(0, 0));
      ask(
          Request.readAgain(accesses),
          "default",
          again -> {
            if (again.isOk()) {
              world.count("reservations");
              beginWith(again.answer().orElseThrow(), accesses);
            } else {
              scheduleNext();
            }
          });
    }

    private void beginWith(Request.ReadAgain again, List<Request.Access> accesses) {
      List<Account> order = new ArrayList<>();
      accesses.forEach(access ->
          access.reads().forEach(read -> order.add(new Account(access.keyspace(), read.key()))));
      Attempt attempt = new Attempt(server, order, again.turn());
      for (int i = 0; i < accesses.size(); i++) {
        Request.Access access = accesses.get(i);
        for (int k = 0; k < access.reads().size(); k++) {
          Account account = new Account(access.keyspace(), access.reads().get(k).key());
          attempt.add(account, access.group(), again.found().get(i).get(k));
        }
      }
      attempt.read();
    }
  }
}
