package io.quorate.cli.operate;

import java.util.List;

/// Sizes as etcd's tools print them, such as `16 kB`.
public final class GoSize {
  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");

  private GoSize() {}

  public static String of(long bytes) {
    double size = bytes;
    int unit = 0;
    while (size >= 1000 && unit < UNITS.size() - 1) {
      size /= 1000;
      unit++;
    }
    return (unit > 0 && size < 10 ? "%.1f %s" : "%.0f %s").formatted(size, UNITS.get(unit));
  }
}
