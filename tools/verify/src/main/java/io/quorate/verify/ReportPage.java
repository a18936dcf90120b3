package io.quorate.verify;

import io.quorate.workloads.Judgement;
import java.util.List;
import java.util.stream.Collectors;

/// A page about a trial that opens in any browser, without a server and a network.
final class ReportPage {
  private static final int WIDTH = 900;
  private static final int ROW = 24;
  private static final int LABEL = 90;

  private static final String STYLE =
      """
      body { font: 15px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem; }
      table { border-collapse: collapse; width: 100%; } th, td { text-align: left; padding: .3rem .8rem .3rem 0; border-bottom: 1px solid #8884; }
      td.n, th.n { text-align: right; } .kept { color: #1a7f37; } .broken { color: #cf222e; font-weight: bold; } .undecided { color: #9a6700; }
      pre { overflow-x: auto; background: #8881; padding: 1rem; } svg { width: 100%; height: auto; } svg text { font-size: 12px; fill: currentColor; }
      @media (prefers-color-scheme: dark) { body { background: #16181d; color: #e6e6e6; } }
      """;

  private ReportPage() {}

  static String of(Report report) {
    return """
    <!doctype html>
    <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
    <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
    <title>quorate verify: %s</title><style>%s</style></head><body>
    <h1>%s</h1>
    <p>%d seconds, seed %d.%s%s</p>
    <table><tr><th>workload<th>promise<th class="n">answers<th class="n">unknown<th>verdict</tr>%s</table>
    %s%s</body></html>
    """
        .formatted(
            text(report.system()),
            STYLE,
            text(report.system()),
            report.seconds(),
            report.seed(),
            report.storage() == null ? "" : " " + report.storage().sentence(),
            report.unavailable().isEmpty()
                ? ""
                : " Not available: " + text(String.join("; ", report.unavailable())) + ".",
            rows(report.workloads()),
            timeLine(report),
            explanations(report.workloads()));
  }

  private static String rows(List<Judgement> workloads) {
    return workloads.stream()
        .map(each ->
            "<tr><td>%s<td>%s<td class=\"n\">%,d<td class=\"n\">%,d<td class=\"%s\">%s</tr>"
                .formatted(
                    text(each.workload()),
                    text(each.promise()),
                    each.answers(),
                    each.unknown(),
                    each.verdict().word(),
                    each.verdict().word()))
        .collect(Collectors.joining("\n"));
  }

  /// One row for each kind of fault, with a bar for each time that it happened.
  private static String timeLine(Report report) {
    List<String> kinds = report.faults().stream().map(Report.PastFault::fault).distinct().toList();
    if (kinds.isEmpty()) {
      return "";
    }
    double scale = (WIDTH - LABEL) / (double) Math.max(1, report.seconds() * 1000);
    StringBuilder bars = new StringBuilder();
    for (int i = 0; i < kinds.size(); i++) {
      bars.append("<text x=\"0\" y=\"%d\">%s</text>".formatted(i * ROW + 16, text(kinds.get(i))));
    }
    for (Report.PastFault each : report.faults()) {
      bars.append(
          "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" rx=\"3\" fill=\"#d4762c\"><title>%s, %.1f to %.1f s</title></rect>"
              .formatted(
                  LABEL + each.fromMillis() * scale,
                  kinds.indexOf(each.fault()) * ROW + 3,
                  Math.max(2, (each.toMillis() - each.fromMillis()) * scale),
                  ROW - 6,
                  text(each.description()),
                  each.fromMillis() / 1e3,
                  each.toMillis() / 1e3));
    }
    return "<h2>Faults</h2><svg viewBox=\"0 0 %d %d\">%s</svg><ol>%s</ol>"
        .formatted(
            WIDTH,
            kinds.size() * ROW,
            bars,
            report.faults().stream()
                .map(each ->
                    "<li>%.1f to %.1f s: %s</li>"
                        .formatted(
                            each.fromMillis() / 1e3,
                            each.toMillis() / 1e3,
                            text(each.description())))
                .collect(Collectors.joining("\n")));
  }

  private static String explanations(List<Judgement> workloads) {
    return workloads.stream()
        .filter(each -> !each.explanation().isEmpty())
        .map(each ->
            "<h2>%s</h2><pre>%s</pre>".formatted(text(each.workload()), text(each.explanation())))
        .collect(Collectors.joining("\n"));
  }

  private static String text(String any) {
    return any.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
