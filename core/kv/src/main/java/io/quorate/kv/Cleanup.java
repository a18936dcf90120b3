package io.quorate.kv;

import java.util.stream.Stream;

/// The commands with which clients and the server make a store smaller.
public final class Cleanup {
  private Cleanup() {}

  /// Whether a command only deletes or compacts, or lets leases end.
  public static boolean contains(Command command) {
    return switch (command) {
      case Command.DeleteRange _,
          Command.Compact _,
          Command.RevokeLease _,
          Command.TakeOverLeases _,
          Command.ExpireLease _,
          Command.EndTreeSession _,
          Command.DeleteUnusedNodes _ ->
          true;
      case Command.Txn txn -> putsNothing(txn);
      case Command.Put _,
          Command.Commit _,
          Command.Prepare _,
          Command.Finish _,
          Command.GrantLease _,
          Command.AttachTreeSession _,
          Command.ChangeTree _ ->
          false;
    };
  }

  private static boolean putsNothing(Command.Txn txn) {
    return Stream.concat(txn.success().stream(), txn.failure().stream())
        .allMatch(operation ->
            switch (operation) {
              case Command.Put _ -> false;
              case Command.Txn inner -> putsNothing(inner);
              case Command.DeleteRange _, KvOperation.Range _, KvOperation.Empty _ -> true;
            });
  }
}
