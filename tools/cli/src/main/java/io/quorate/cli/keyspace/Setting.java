package io.quorate.cli.keyspace;

import io.quorate.api.keyspace.KeyspaceInfo;
import io.quorate.api.keyspace.Retention;
import io.quorate.api.keyspace.UpdateKeyspaceRequest;
import io.quorate.client.KeyspaceOptions;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.OptionSpec;

/// The settings of a keyspace as people write them: in options, tenant files and reports. A
/// constant has the name of its field in [UpdateKeyspaceRequest].
public enum Setting {
  QUOTA_BYTES(
      Syntax.QUOTA,
      "QUOTA",
      "Size limit of keys and values, including old revisions. A full keyspace accepts only"
          + " deletions and compactions. 0 means 2 GiB, or in 'default' the flag of the servers;"
          + " a negative number means no limit."),
  REPLICAS(Syntax.REPLICAS, "REPLICAS", "Number of members that hold the keyspace, or 'all'."),
  RETENTION(
      Syntax.RETENTION,
      "RETENTION",
      "History that auto-compaction keeps: a period such as 1h, revisions such as 1000rev,"
          + " 'off' for all of it, or 'server' for what the flags of the servers say."),
  REQUESTS_PER_SECOND(Syntax.COUNT, "REQUESTS/S", "Rate limit for requests; 0 means none."),
  BYTES_PER_SECOND(Syntax.SIZE, "BYTES/S", "Rate limit for bytes; 0 means none.");

  private enum Syntax {
    QUOTA,
    SIZE,
    COUNT,
    REPLICAS,
    RETENTION
  }

  private final Syntax syntax;
  private final String title;
  private final String help;

  Setting(Syntax syntax, String title, String help) {
    this.syntax = syntax;
    this.title = title;
    this.help = help;
  }

  private String field() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// In tenant files and JSON, such as `quotaBytes`.
  public String key() {
    return UpdateKeyspaceRequest.getDescriptor().findFieldByName(field()).getJsonName();
  }

  /// Such as `--quota-bytes`.
  String flag() {
    return "--" + field().replace('_', '-');
  }

  String title() {
    return title;
  }

  OptionSpec option() {
    return OptionSpec.builder(flag())
        .type(String.class)
        .paramLabel(syntax == Syntax.RETENTION ? "HISTORY" : "N")
        .description(help)
        .build();
  }

  /// The value of the field.
  ///
  /// @throws IllegalArgumentException if the text is invalid
  private Object parse(String text) {
    return switch (syntax) {
      case QUOTA -> text.equals("-1") ? -1L : SettingText.parseSize(text);
      case SIZE -> SettingText.parseSize(text);
      case COUNT -> SettingText.parseCount(text);
      case REPLICAS -> SettingText.parseReplicas(text);
      case RETENTION -> SettingText.parseRetention(text);
    };
  }

  private String text(Object value) {
    return switch (syntax) {
      case QUOTA, SIZE, COUNT -> value.toString();
      case REPLICAS -> SettingText.replicas((Integer) value);
      case RETENTION -> SettingText.retention((Retention) value);
    };
  }

  /// Checks the value of an option, where a number may have a sign and leading zeros.
  String ofOption(String text) {
    if (syntax == Syntax.REPLICAS || syntax == Syntax.RETENTION || !text.matches("[+-]?[0-9]+")) {
      return text(parse(text));
    }
    BigInteger number = new BigInteger(text);
    return text(parse(number.signum() < 0 ? "-1" : number.toString()));
  }

  /// The text that [#valueIn] returns for a tenant with this value.
  ///
  /// @throws IllegalArgumentException if the text is invalid
  public String normalize(String text) {
    return text(parse(syntax == Syntax.QUOTA && text.equals("0") ? "2Gi" : text));
  }

  private Object fieldIn(KeyspaceInfo keyspace) {
    return keyspace.getField(KeyspaceInfo.getDescriptor().findFieldByName(field()));
  }

  @SuppressWarnings("exports") // only this module uses it
  public String valueIn(KeyspaceInfo keyspace) {
    return text(fieldIn(keyspace));
  }

  boolean isSetIn(KeyspaceInfo keyspace) {
    return !fieldIn(keyspace).equals(fieldIn(KeyspaceInfo.getDefaultInstance()));
  }

  Object jsonIn(KeyspaceInfo keyspace) {
    return fieldIn(keyspace) instanceof Number number ? number : valueIn(keyspace);
  }

  String cellIn(KeyspaceInfo keyspace) {
    if (fieldIn(keyspace) instanceof Long limit) {
      return limit <= 0 ? "none" : "%,d".formatted(limit);
    }
    return valueIn(keyspace);
  }

  public static KeyspaceOptions options(Map<Setting, String> texts) {
    UpdateKeyspaceRequest.Builder fields = UpdateKeyspaceRequest.newBuilder();
    texts.forEach((setting, text) ->
        fields.setField(
            UpdateKeyspaceRequest.getDescriptor().findFieldByName(setting.field()),
            setting.parse(text)));
    return KeyspaceOptions.in(fields.build());
  }
}
