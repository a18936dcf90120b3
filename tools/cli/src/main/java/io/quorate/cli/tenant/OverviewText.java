package io.quorate.cli.tenant;

import io.quorate.bytes.ControlCharacters;
import io.quorate.bytes.DurationText;
import io.quorate.bytes.SizeText;
import io.quorate.cli.Table;
import io.quorate.cli.activity.ActivityReport.Latency;
import io.quorate.cli.activity.ActivityReport.TenantLoad;
import io.quorate.cli.activity.ActivityText;
import io.quorate.cli.archive.ArchiveTimes.Period;
import io.quorate.cli.health.Verdict;
import io.quorate.cli.health.Verdict.Finding;
import io.quorate.cli.keyspace.Setting;
import io.quorate.cli.tenant.TenantOverview.Keyspace;
import io.quorate.cli.tenant.TenantOverview.Replica;
import io.quorate.cli.tenant.TenantOverview.Restorable;
import io.quorate.cli.tenant.TenantOverview.Row;
import io.quorate.cli.tenant.TenantOverview.User;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [TenantOverview] for people.
record OverviewText(TenantOverview overview, PrintWriter out) {
  private static final String UNKNOWN = "unknown";
  private static final String NONE = "-";

  void printTable() {
    if (overview.tenants().isEmpty()) {
      out.println("The cluster has no tenants. 'quorate tenant add NAME' creates one.");
      return;
    }
    Table table =
        new Table(
            "TENANT",
            "STATE",
            "SIZE",
            "QUOTA",
            "REQ/S",
            "P99",
            "CLIENTS",
            "REPLICAS UP",
            "RESTORABLE");
    for (Row row : overview.tenants()) {
      Keyspace keyspace = row.keyspace();
      if (keyspace == null) {
        table.row(row.name(), state(row), NONE, NONE, NONE, NONE, NONE, NONE, UNKNOWN);
      } else {
        table.row(
            row.name(),
            state(row),
            known(keyspace.bytesInUse(), SizeText::of),
            quota(keyspace),
            known(row.load(), load -> counted(load.rates().requests(), ActivityText::rate)),
            known(row.load(), load -> ActivityText.percentile(load.latency(), Latency::p99Micros)),
            known(row.load(), this::connections),
            known(
                row.replicas(), all -> all.stream().filter(Replica::up).count() + "/" + all.size()),
            known(row.restorable(), OverviewText::restorableRange));
      }
    }
    table.print(out);
    printFindings();
  }

  void printDetails() {
    Row row = overview.tenants().getFirst();
    field("Tenant", row.name());
    field("State", state(row));
    row.users().forEach(each -> field("User", user(each)));
    Keyspace keyspace = row.keyspace();
    if (keyspace != null) {
      field("Identity", identity(keyspace));
      if (keyspace.movedTo() != null) {
        field("Moved to", keyspace.movedTo());
      }
      if (keyspace.provisioner()) {
        field("Kind", "provisioner; its new tenants get these settings");
      } else if (keyspace.provisionedBy() != null) {
        field("Kind", "tenant of provisioner " + keyspace.provisionedBy());
      }
      field("Size", known(keyspace.bytesInUse(), SizeText::of));
      field("Quota", quota(keyspace));
      field("Retention", Setting.RETENTION.shown(keyspace.retention()));
      if (keyspace.requestsPerSecond() > 0) {
        field("Limit", keyspace.requestsPerSecond() + " requests/s");
      }
      if (keyspace.bytesPerSecond() > 0) {
        field("Limit", SizeText.exact(keyspace.bytesPerSecond()) + "/s");
      }
      field("Load", known(row.load(), this::load));
      field("Latency", known(row.load(), OverviewText::latency));
      field("Clients", known(row.load(), load -> connections(load) + hosts(load)));
      field(
          "Replicas",
          known(row.replicas(), all -> joined(all.stream().map(OverviewText::replica))));
      periods(row.restorable()).forEach(each -> field("Restorable", each));
    }
    printFindings();
  }

  private void field(String name, String value) {
    out.println("%-12s%s".formatted(name + ":", ControlCharacters.escape(value)));
  }

  private void printFindings() {
    List<Finding> findings =
        Stream.concat(
                Stream.ofNullable(overview.clusterFindings()),
                overview.tenants().stream().map(Row::findings))
            .flatMap(List::stream)
            .distinct()
            .sorted(TenantSurvey.SEVERE_FIRST)
            .toList();
    List<String> lines = new ArrayList<>(Verdict.linesOf(findings));
    overview.unknown().forEach(each -> lines.add("%-8s  %s".formatted(UNKNOWN, each)));
    if (!lines.isEmpty()) {
      out.println();
      lines.forEach(line -> out.println(ControlCharacters.escape(line)));
    }
  }

  private static String state(Row row) {
    Keyspace keyspace = row.keyspace();
    String first = row.findings().isEmpty() ? row.state() : row.findings().getFirst().title();
    if (keyspace == null || !keyspace.suspended()) {
      return first;
    }
    String closed = keyspace.movedTo() == null ? "suspended" : "moved away";
    return first.equals("suspended") ? closed : joined(Stream.of(first, closed));
  }

  private static String user(User user) {
    Long revoked = user.revokedMillis();
    return user.name()
        + (user.dropped() ? ", without access" : "")
        + (revoked == null ? ", never revoked" : ", last revoked " + Instant.ofEpochMilli(revoked))
        + (user.acceptsEarlierCertificates()
            ? ", accepts earlier certificates of other issuers"
            : "");
  }

  private static String identity(Keyspace keyspace) {
    Long since = keyspace.sinceMillis();
    return keyspace.identity() == null
        ? "none yet"
        : keyspace.identity() + (since == null ? "" : ", since " + Instant.ofEpochMilli(since));
  }

  private static String quota(Keyspace keyspace) {
    return keyspace.quotaBytes() < 0 ? "none" : SizeText.exact(keyspace.quotaBytes());
  }

  private String load(TenantLoad load) {
    return (overview.loadComplete() ? "" : "at least ") + ActivityText.traffic(load.rates());
  }

  private static String latency(TenantLoad load) {
    return load.latency() == null
        ? NONE
        : "p50 up to %s, p99 up to %s"
            .formatted(
                ActivityText.percentile(load.latency(), Latency::p50Micros),
                ActivityText.percentile(load.latency(), Latency::p99Micros));
  }

  private String connections(TenantLoad load) {
    return counted(load.connections(), count -> Long.toString(Math.round(count)));
  }

  private static String hosts(TenantLoad load) {
    return load.connectionsByHost().isEmpty()
        ? ""
        : " (%s)"
            .formatted(
                joined(
                    load.connectionsByHost().entrySet().stream()
                        .map(each -> each.getValue() + " from " + each.getKey())));
  }

  /// A sum over the members is only a lower bound while one is missing.
  private String counted(double sum, DoubleFunction<String> text) {
    if (overview.loadComplete()) {
      return text.apply(sum);
    }
    return sum == 0 ? UNKNOWN : text.apply(sum) + "+";
  }

  private static String replica(Replica replica) {
    if (!replica.up()) {
      return replica.member() + " (down)";
    }
    return replica.member() + (replica.leader() ? " (leader)" : "");
  }

  /// Of the archive with the newest point.
  private static String restorableRange(List<Restorable> archives) {
    if (archives.isEmpty()) {
      return "no archive";
    }
    return archives.stream()
        .filter(each -> !each.periods().isEmpty())
        .max(Comparator.comparingLong(each -> each.periods().getLast().to()))
        .map(each ->
            "%s to %s ago%s"
                .formatted(
                    age(each.now() - each.periods().getFirst().from()),
                    age(each.now() - each.periods().getLast().to()),
                    each.periods().size() > 1 ? ", with gaps" : ""))
        .orElse("no point");
  }

  private static List<String> periods(@Nullable List<Restorable> archives) {
    if (archives == null || archives.isEmpty()) {
      return List.of(known(archives, OverviewText::restorableRange));
    }
    List<String> lines = new ArrayList<>();
    for (Restorable archive : archives) {
      if (archive.periods().isEmpty()) {
        lines.add("no point in " + archive.location());
      }
      for (Period each : archive.periods()) {
        lines.add(
            "%s to %s in %s"
                .formatted(
                    Instant.ofEpochMilli(each.from()),
                    Instant.ofEpochMilli(each.to()),
                    archive.location()));
      }
    }
    return Collections.unmodifiableList(lines);
  }

  private static String age(long millis) {
    return DurationText.of(Duration.ofSeconds(Math.max(0, millis) / 1000));
  }

  private static String joined(Stream<String> parts) {
    return parts.collect(Collectors.joining(", "));
  }

  private static <T> String known(@Nullable T value, Function<T, String> text) {
    return value == null ? UNKNOWN : text.apply(value);
  }
}
