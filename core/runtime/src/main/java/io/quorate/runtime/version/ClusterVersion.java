package io.quorate.runtime.version;

import static org.apiguardian.api.API.Status.INTERNAL;
import static org.apiguardian.api.API.Status.STABLE;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apiguardian.api.API;

/// The number of a release, such as 0.5. The version of a cluster names the release whose formats
/// the members store and send, so a member can run that release or a later one.
///
/// The cluster version rises by itself when all members run a later release and none is
/// [pinned][io.quorate.runtime.LiveNode#pinClusterVersion]. It never goes down.
///
/// @param major from 0 to 255, as is `minor`
@API(status = STABLE)
public record ClusterVersion(int major, int minor) implements Comparable<ClusterVersion> {
  /// The version of a cluster that was never raised. No release before 0.5 stores a version.
  @API(status = INTERNAL)
  public static final ClusterVersion INITIAL = new ClusterVersion(0, 4);

  /// The release of this build.
  public static final ClusterVersion LATEST = new ClusterVersion(0, 7);

  private static final Pattern FORM = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})");

  public ClusterVersion {
    if (major < 0 || major > 255 || minor < 0 || minor > 255) {
      throw new IllegalArgumentException("there is no release " + major + "." + minor);
    }
  }

  /// @throws IllegalArgumentException unless the text has the form `0.5`
  public static ClusterVersion parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "a cluster version has the form %s, not '%s'".formatted(LATEST, text));
    }
    return new ClusterVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
  }

  /// @throws IllegalArgumentException if this build cannot keep to the formats of this version
  @API(status = INTERNAL)
  public ClusterVersion requireSupported() {
    if (isBefore(INITIAL) || LATEST.isBefore(this)) {
      throw new IllegalArgumentException(
          "release %s supports the cluster versions %s to %s, not %s"
              .formatted(LATEST, INITIAL, LATEST, this));
    }
    return this;
  }

  public boolean isBefore(ClusterVersion other) {
    return compareTo(other) < 0;
  }

  @API(status = INTERNAL)
  public ClusterVersion min(ClusterVersion other) {
    return isBefore(other) ? this : other;
  }

  @API(status = INTERNAL)
  public ClusterVersion max(ClusterVersion other) {
    return isBefore(other) ? other : this;
  }

  @Override
  public int compareTo(ClusterVersion other) {
    return major == other.major ? minor - other.minor : major - other.major;
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
