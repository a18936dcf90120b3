package io.quorate.kv.tree;

import java.util.Arrays;
import java.util.Optional;

/// An IP address, or all addresses with the same first bits.
final class IpPrefix {
  private static final int V4_BYTES = 4;
  private static final int V6_GROUPS = 8;

  /// The 4 or 16 bytes of the address.
  private final int[] address;

  private final int bits;

  private IpPrefix(int[] address, int bits) {
    this.address = address;
    this.bits = bits;
  }

  /// Parses an address such as `10.0.0.1` or `fd00::1`, with or without a number of bits after a
  /// slash.
  static Optional<IpPrefix> parse(String text) {
    int slash = text.indexOf('/');
    String address = slash < 0 ? text : text.substring(0, slash);
    int[] bytes = address.indexOf(':') < 0 ? v4(address) : v6(address);
    int bitsMax = bytes.length * Byte.SIZE;
    int bits = slash < 0 ? bitsMax : number(text.substring(slash + 1), 10, bitsMax);
    return bytes.length == 0 || bits < 0
        ? Optional.empty()
        : Optional.of(new IpPrefix(bytes, bits));
  }

  boolean contains(IpPrefix other) {
    if (address.length != other.address.length || bits > other.bits) {
      return false;
    }
    for (int i = 0; i < bits; i++) {
      int mask = 0x80 >> i % Byte.SIZE;
      if (((address[i / Byte.SIZE] ^ other.address[i / Byte.SIZE]) & mask) != 0) {
        return false;
      }
    }
    return true;
  }

  /// Returns no bytes if the address is malformed.
  private static int[] v4(String text) {
    int[] bytes =
        Arrays.stream(text.split("\\.", -1)).mapToInt(part -> number(part, 10, 0xff)).toArray();
    boolean isValid = bytes.length == V4_BYTES && Arrays.stream(bytes).allMatch(each -> each >= 0);
    return isValid ? bytes : new int[0];
  }

  private static int[] v6(String text) {
    int zone = text.indexOf('%');
    String address = zone < 0 ? text : text.substring(0, zone);
    int gap = address.indexOf("::");
    int[] head = groups(gap < 0 ? address : address.substring(0, gap));
    int[] tail = gap < 0 ? new int[0] : groups(address.substring(gap + 2));
    int missing = V6_GROUPS - head.length - tail.length;
    boolean isValid =
        (gap < 0 ? missing == 0 : missing > 0)
            && Arrays.stream(head).allMatch(each -> each >= 0)
            && Arrays.stream(tail).allMatch(each -> each >= 0);
    if (!isValid) {
      return new int[0];
    }
    int[] all = Arrays.copyOf(head, V6_GROUPS);
    System.arraycopy(tail, 0, all, V6_GROUPS - tail.length, tail.length);
    return Arrays.stream(all)
        .flatMap(each -> Arrays.stream(new int[] {each >> 8, each & 0xff}))
        .toArray();
  }

  private static int[] groups(String text) {
    return text.isEmpty()
        ? new int[0]
        : Arrays.stream(text.split(":", -1)).mapToInt(part -> number(part, 16, 0xffff)).toArray();
  }

  /// Returns -1 if this is no number up to `max`.
  private static int number(String digits, int radix, int max) {
    if (digits.isEmpty() || digits.length() > 4) {
      return -1;
    }
    int number = 0;
    for (int i = 0; i < digits.length(); i++) {
      int digit = Character.digit(digits.charAt(i), radix);
      if (digit < 0) {
        return -1;
      }
      number = number * radix + digit;
    }
    return number <= max ? number : -1;
  }
}
