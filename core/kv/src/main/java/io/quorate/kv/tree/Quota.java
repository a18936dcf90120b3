package io.quorate.kv.tree;

/// The limits for a node and everything below it, and what is used.
public record Quota(String path, QuotaLimits limits, QuotaUsage usage) {
  /// Whether more is used than a soft limit allows.
  public boolean isExceeded() {
    return limits.isExceededBy(usage);
  }
}
