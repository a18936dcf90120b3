package io.quorate.cli.txn;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.quorate.api.etcd.Compare;
import io.quorate.api.etcd.Compare.CompareResult;
import io.quorate.api.etcd.Compare.CompareTarget;
import io.quorate.cli.QuotedWord;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// A condition of etcd's txn, in the form of etcdctl: `mod("key") > "0"`.
final class Comparison {
  private static final String WORD = "(\"(?:[^\"\\\\]|\\\\.)*\"|[^\"\\s)]+)";
  private static final Pattern FORM =
      Pattern.compile("\\s*(\\w+)\\(" + WORD + "\\)\\s*(!=|=|<|>)\\s*" + WORD + "\\s*");

  private static final Map<String, CompareResult> RESULTS =
      Map.of(
          "=",
          CompareResult.EQUAL,
          "!=",
          CompareResult.NOT_EQUAL,
          "<",
          CompareResult.LESS,
          ">",
          CompareResult.GREATER);

  private Comparison() {}

  /// @throws IllegalArgumentException if the line is no condition
  static Compare parse(String line) {
    MatchResult parts =
        FORM.matcher(line)
            .results()
            .filter(found -> found.end() - found.start() == line.length())
            .findFirst()
            .orElseThrow(() -> invalid(line, "expected a condition such as mod(\"key\") > \"0\""));
    String operand = QuotedWord.read(parts.group(4));
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(ByteString.copyFromUtf8(QuotedWord.read(parts.group(2))))
            .setResult(requireNonNull(RESULTS.get(parts.group(3))));
    try {
      switch (parts.group(1)) {
        case "ver", "version" ->
            compare.setTarget(CompareTarget.VERSION).setVersion(Long.parseLong(operand));
        case "c", "create" ->
            compare.setTarget(CompareTarget.CREATE).setCreateRevision(Long.parseLong(operand));
        case "m", "mod" ->
            compare.setTarget(CompareTarget.MOD).setModRevision(Long.parseLong(operand));
        case "val", "value" ->
            compare.setTarget(CompareTarget.VALUE).setValue(ByteString.copyFromUtf8(operand));
        case "lease" ->
            compare.setTarget(CompareTarget.LEASE).setLease(Long.parseUnsignedLong(operand, 16));
        default -> throw invalid(line, "expected value, version, create, mod or lease of a key");
      }
      return compare.build();
    } catch (NumberFormatException _) {
      throw invalid(line, "'%s' is not a number".formatted(operand));
    }
  }

  private static IllegalArgumentException invalid(String line, String why) {
    return new IllegalArgumentException("'%s' is invalid: %s".formatted(line.strip(), why));
  }
}
