package io.quorate.server.keyspace.hosting;

import io.quorate.runtime.Outcome;
import io.quorate.runtime.Outcome.Reason;
import io.quorate.server.cluster.KeyspaceAnswer;
import io.quorate.server.cluster.Quota;
import io.quorate.server.flags.ServerOptions;
import io.quorate.server.keyspace.Keyspace;
import io.quorate.server.keyspace.Keyspaces;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates a keyspace that `--listen-keyspace-urls` names when a call needs it. Not at the start,
/// so that an operator can create it with another quota or engine before.
public record AddressedKeyspaces(HostedKeyspaces hosted, ServerOptions options)
    implements Keyspaces {
  private static final Logger LOG = LoggerFactory.getLogger(AddressedKeyspaces.class);

  @Override
  public void refreshFor(String name, Consumer<Outcome<?>> then) {
    if (find(name).isEmpty()
        && options.addresses().listenKeyspaces().stream()
            .anyMatch(each -> each.keyspace().equals(name))) {
      hosted
          .changes()
          .create(
              name,
              options.engine(),
              Quota.DEFAULT,
              outcome -> hosted.later(() -> then.accept(report(name, outcome))));
    } else {
      refresh(then);
    }
  }

  /// @return a refusal if the client should retry. Its own request was not executed yet
  private static Outcome<?> report(String name, Outcome<KeyspaceAnswer> outcome) {
    if (!(outcome instanceof Outcome.Done(var answer, _))
        || answer == KeyspaceAnswer.Refusal.FOUNDERS_CHANGED) {
      return new Outcome.Refused<>(Reason.NO_LEADER);
    }
    if (answer instanceof KeyspaceAnswer.Changed) {
      LOG.info("keyspace {} of --listen-keyspace-urls did not exist, and begins empty", name);
    } else if (answer == KeyspaceAnswer.Refusal.TOO_MANY) {
      LOG.warn(
          "cannot create keyspace {} of --listen-keyspace-urls: the cluster has too many keyspaces; drop one",
          name);
    }
    return outcome;
  }

  @Override
  public Optional<Keyspace> find(String name) {
    return hosted.find(name);
  }

  @Override
  public void refresh(Consumer<Outcome<?>> then) {
    hosted.refresh(then);
  }

  @Override
  public void tryRefresh(Consumer<Outcome<?>> then) {
    hosted.tryRefresh(then);
  }
}
