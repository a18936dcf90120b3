package io.quorate.checker;

import static org.apiguardian.api.API.Status.STABLE;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apiguardian.api.API;

/// One call of a client, with its answer if there was one.
///
/// Values are objects with equality: numbers, strings, booleans, lists, sets, maps, [Nil#NIL], or
/// other objects that your specification understands.
///
/// @param process the caller; a process has one open operation at a time
/// @param name the name of the operation, such as `read`
/// @param argument the value of the call
/// @param result the value of the answer, [Nil#NIL] if there was none
/// @param call the place of the call among all calls and answers of its history
/// @param answer the place of the answer, [#NEVER] if the outcome is unknown
@API(status = STABLE)
public record Operation(
    long process, String name, Object argument, Object result, int call, int answer) {
  /// The place of the answer of a pending operation: it may take effect at any time after its call,
  /// or never.
  public static final int NEVER = Integer.MAX_VALUE;

  /// The text of these shows an answer of `nil`. Others with an argument omit it.
  private static final Set<String> READS = Set.of("get", "read");

  public Operation {
    if (call >= answer) {
      throw new IllegalArgumentException("answered at %d, called at %d".formatted(answer, call));
    }
  }

  /// Whether its outcome is unknown.
  public boolean pending() {
    return answer == NEVER;
  }

  /// Whether it was answered before the other was called.
  public boolean precedes(Operation other) {
    return answer < other.call;
  }

  /// This operation as a pending one.
  public Operation withoutAnswer() {
    return new Operation(process, name, argument, Nil.NIL, call, NEVER);
  }

  /// Each operation of a history has its own call.
  @Override
  public int hashCode() {
    return call;
  }

  /// A read of `[key, nil]` with the result `[key, value]` is shown as one of the key with the
  /// result value. If the result of another operation repeats its argument with answers, as that of
  /// a transaction does, only the result is shown.
  @Override
  public String toString() {
    boolean keyed = READS.contains(name) && argument instanceof List<?> pair && isKeyed(pair);
    Object asked = keyed ? ((List<?>) argument).get(0) : argument;
    Object found =
        keyed && result instanceof List<?> pair && pair.size() == 2 && pair.get(0).equals(asked)
            ? pair.get(1)
            : result;
    if (!READS.contains(name) && isAnswered(argument, result)) {
      return name + ' ' + result;
    }
    StringBuilder text = new StringBuilder(name);
    if (asked != Nil.NIL) {
      text.append(' ').append(asked);
    }
    if (pending()) {
      text.append(" -> ?");
    } else if (asked == Nil.NIL
        || READS.contains(name)
        || !(found == Nil.NIL || found.equals(asked))) {
      text.append(" -> ").append(found);
    }
    return text.toString();
  }

  private static boolean isKeyed(List<?> pair) {
    return pair.size() == 2 && pair.get(1) == Nil.NIL;
  }

  private static boolean isAnswered(Object argument, Object result) {
    if (!(argument instanceof List<?> asked && result instanceof List<?> found)
        || asked.size() != found.size()) {
      return false;
    }
    return IntStream.range(0, asked.size())
        .allMatch(i -> isAnswered(String.valueOf(asked.get(i)), String.valueOf(found.get(i))));
  }

  private static boolean isAnswered(String asked, String found) {
    return asked.endsWith(" " + Nil.NIL)
        ? found.startsWith(asked.substring(0, asked.length() - Nil.NIL.toString().length()))
        : found.equals(asked);
  }
}
