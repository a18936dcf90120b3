package io.quorate.cli.archive;

import io.quorate.api.archive.ArchiveCoverage;
import io.quorate.api.archive.ArchiveStatus;
import io.quorate.api.archive.ArchivesGrpc;
import io.quorate.api.archive.ListArchivesRequest;
import io.quorate.api.archive.ListArchivesResponse;
import io.quorate.cli.JsonRoutes;
import io.quorate.cli.route.Route;
import io.quorate.client.EtcdClient;
import io.quorate.client.ReadLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What archivers have told a cluster, for the web console.
public final class ArchiveRoutes {
  /// Times are milliseconds since 1970.
  record Period(long from, long to) {}

  record Restorable(String keyspace, List<Period> periods) {}

  record Status(
      String location, long now, long ageMillis, boolean behind, List<Restorable> keyspaces) {}

  private ArchiveRoutes() {}

  public static Route list(EtcdClient cluster) {
    return JsonRoutes.get(
        "/api/archives",
        _ -> {
          ListArchivesResponse all =
              cluster.read(
                  ArchivesGrpc.getListMethod(),
                  ListArchivesRequest.getDefaultInstance(),
                  ReadLevel.LINEARIZABLE);
          return all.getArchivesList().stream()
              .map(each -> status(each, all.getTimeMillis()))
              .toList();
        });
  }

  private static Status status(ArchiveStatus archive, long now) {
    long lastPoint = now - archive.getAgeMillis();
    SortedMap<String, List<Period>> periods = new TreeMap<>();
    archive.getBehindList().forEach(name -> periods.put(name, new ArrayList<>()));
    archive.getCoverage().getSpansList().stream()
        .sorted(Comparator.comparingLong(ArchiveCoverage.Span::getFromMillis))
        .forEach(span ->
            periods
                .computeIfAbsent(span.getKeyspace(), _ -> new ArrayList<>())
                .add(
                    new Period(
                        span.getFromMillis(),
                        Math.max(
                            span.getFromMillis(),
                            span.getToMillis() == 0 ? lastPoint : span.getToMillis()))));
    return new Status(
        archive.getLocation(),
        now,
        archive.getAgeMillis(),
        archive.getAgeMillis() > archive.getAgeMaxMillis()
            || !archive.getCoverage().getProblem().isEmpty(),
        periods.entrySet().stream()
            .map(each -> new Restorable(each.getKey(), each.getValue()))
            .toList());
  }
}
