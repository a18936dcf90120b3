package io.quorate.transaction;

import io.quorate.kv.Command;
import io.quorate.kv.KvError;
import io.quorate.kv.TransactionPart;
import io.quorate.kv.format.KvCodec;
import io.quorate.kv.plan.RequestCheck;
import io.quorate.kv.state.StorageGrowth;
import io.quorate.transaction.TransactionResult.AbortReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks a transaction before anything of it is submitted, and finds its keyspaces.
final class TransactionCheck {
  /// More than the id of a transaction takes in a command.
  private static final int ID_BYTES = 64;

  private final Transaction transaction;
  private final CoordinatorContext context;
  private final int metadataBytes;
  private final List<Branch> branches = new ArrayList<>();

  TransactionCheck(Transaction transaction, CoordinatorContext context) {
    this.transaction = transaction;
    this.context = context;
    this.metadataBytes =
        new TransactionMetadata(0, List.copyOf(transaction.parts().keySet()), Protocol.DECISION_LOG)
            .encode()
            .length();
  }

  /// Returns why the transaction is refused. If it is not, [#branches] has its parts. To be called
  /// once.
  Optional<AbortReason> refusal() {
    for (Map.Entry<String, TransactionPart> each : transaction.parts().entrySet()) {
      TransactionPart part = each.getValue();
      Optional<Participant> keyspace = context.keyspaces().find(each.getKey());
      if (keyspace.isEmpty()) {
        return invalid("there is no keyspace " + each.getKey());
      }
      Branch branch = new Branch(keyspace.get(), part);
      Optional<AbortReason> refusal = refusalOf(branch);
      if (refusal.isPresent()) {
        return refusal;
      }
      if (!part.readSet().isEmpty() || !part.writes().isEmpty()) {
        branches.add(branch);
      }
    }
    int branchesMax = context.options().participantsMax();
    return branches.size() <= branchesMax
        ? Optional.empty()
        : invalid(
            "a transaction over %d keyspaces; at most %d are allowed"
                .formatted(branches.size(), branchesMax));
  }

  /// The parts that read or write something.
  List<Branch> branches() {
    return branches;
  }

  private Optional<AbortReason> refusalOf(Branch branch) {
    Participant keyspace = branch.participant();
    if (!transaction.fits(keyspace)) {
      return Optional.of(AbortReason.Unavailable.recreated(keyspace.name()));
    }
    if (context.keyspaces().isRestoring(keyspace.name())) {
      return Optional.of(
          new AbortReason.Unavailable("keyspace %s is being restored".formatted(keyspace.name())));
    }
    return sizeRefusal(branch)
        .or(() ->
            RequestCheck.check(branch.part(), context.options().opsMax())
                .map(error -> new AbortReason.Refused(keyspace.name(), error)));
  }

  /// A full keyspace has to refuse the transaction here. Later others would be prepared, and a
  /// decided transaction must be applied.
  Optional<AbortReason> sizeRefusal(Branch branch) {
    Participant keyspace = branch.participant();
    if (!keyspace.hasRoomFor(StorageGrowth.of(branch.part()))) {
      return Optional.of(new AbortReason.Refused(keyspace.name(), KvError.NO_SPACE));
    }
    int bytes = KvCodec.encode(new Command.Commit(branch.part())).length();
    int bytesMax =
        Math.min(
            context.options().bytesMax(), keyspace.commandBytesMax() - metadataBytes - ID_BYTES);
    return bytes <= bytesMax
        ? Optional.empty()
        : invalid(
            "a part of %d bytes in keyspace %s; at most %d are allowed"
                .formatted(bytes, keyspace.name(), bytesMax));
  }

  private static Optional<AbortReason> invalid(String what) {
    return Optional.of(new AbortReason.InvalidRequest(what));
  }
}
