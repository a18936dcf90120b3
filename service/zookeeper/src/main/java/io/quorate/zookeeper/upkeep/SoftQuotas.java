package io.quorate.zookeeper.upkeep;

import io.quorate.kv.state.KvStore;
import io.quorate.kv.tree.Quota;
import io.quorate.kv.tree.TreeReader;
import io.quorate.transaction.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs when nodes begin to use more than the soft limits of a quota allow.
public final class SoftQuotas implements TreeSearch.Task<Quota> {
  private static final Logger LOG = LoggerFactory.getLogger(SoftQuotas.class);
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final Scheduler scheduler;

  /// The paths whose quotas were exceeded when they were read last.
  private Set<String> known = Set.of();

  public SoftQuotas(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public String subject() {
    return "exceeded quotas";
  }

  @Override
  public boolean canFind(KvStore store) {
    return store.hasNodeQuotas();
  }

  @Override
  public List<Quota> find(TreeReader nodes) {
    return nodes.quotas().stream().filter(Quota::isExceeded).toList();
  }

  @Override
  public void found(List<Quota> exceeded) {
    scheduler.execute(() -> report(exceeded));
  }

  @Override
  public Duration pause(Duration took) {
    return PAUSE;
  }

  private void report(List<Quota> exceeded) {
    Set<String> present = new HashSet<>();
    for (Quota quota : exceeded) {
      present.add(quota.path());
      if (!known.contains(quota.path())) {
        LOG.warn(
            "{} exceeds a soft limit of its quota: it has {} znodes with {} bytes, and the limits"
                + " are {} and {} (-1 for none)",
            quota.path(),
            quota.usage().nodes(),
            quota.usage().bytes(),
            quota.limits().nodes(),
            quota.limits().bytes());
      }
    }
    known = present;
  }
}
