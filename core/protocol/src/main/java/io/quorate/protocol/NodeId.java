package io.quorate.protocol;

import static org.apiguardian.api.API.Status.STABLE;

import org.apiguardian.api.API;

/// Identifies a node of a cluster. Shown in hexadecimal, as etcd shows member ids.
@API(status = STABLE)
public record NodeId(long value) implements Comparable<NodeId> {
  @Override
  public int compareTo(NodeId other) {
    return Long.compareUnsigned(value, other.value);
  }

  /// The generated method is slow until the optimising JIT compiler has reached its caller.
  @Override
  public final boolean equals(Object other) {
    return other instanceof NodeId that && value == that.value;
  }

  @Override
  public final int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
