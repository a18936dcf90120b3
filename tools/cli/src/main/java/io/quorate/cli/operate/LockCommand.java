package io.quorate.cli.operate;

import io.quorate.bytes.system.Child;
import io.quorate.cli.process.UntilSignal;
import io.quorate.client.EtcdClient;
import io.quorate.client.Lock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `quorate lock`.
@Command(
    name = "lock",
    header = "Holds a lock while a command runs.",
    description = {
      "",
      "Waits for the lock, runs COMMAND, and releases the lock. Without COMMAND, prints the key of"
          + " the lock and holds it until a signal ends this command.",
      "",
      "COMMAND finds the key in the variable ETCD_LOCK_KEY. ETCD_LOCK_REV is greater for each"
          + " holder: other systems can refuse a lower number than they have seen.",
      ""
    },
    footer = {
      "",
      "Options of COMMAND are only accepted after '--'.",
      "",
      "Exit codes: that of COMMAND; 0 ended by a signal; 1 failed, or the lock was lost before the"
          + " end; 64 invalid command line.",
      "",
      "Examples:",
      "  quorate lock invoices ./write-invoice",
      "  quorate lock backup --ttl 30 -- tar -czf /backup/data.tgz /data"
    })
public final class LockCommand extends HoldCommand {
  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "A program and its arguments.")
  private List<String> command = List.of();

  @Override
  public Integer call() throws IOException {
    return UntilSignal.run(this::lock);
  }

  private int lock() throws IOException, InterruptedException {
    try (EtcdClient client = connectForLong();
        Lock lock = client.lock(subject(), ttl())) {
      if (command.isEmpty()) {
        return hold(client, lock);
      }
      int code =
          Child.of(command)
              .variables(
                  Map.of(
                      "ETCD_LOCK_KEY",
                      lock.key().toUtf8(),
                      "ETCD_LOCK_REV",
                      Long.toString(lock.fencingToken())))
              .runAttached();
      return lock.isHeld() ? code : failed("the lock was lost before the command ended");
    }
  }
}
