package io.quorate.server.flags;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// ZooKeeper's `auth_to_local` rules, which map Kerberos principals to short names.
public final class SaslNameRules {
  private static final Pattern RULE =
      Pattern.compile(
          """
          (?: DEFAULT
            | RULE: \\[ (?<count>[0-9]{1,9}) : (?<template>.*?) \\]
              (?: \\( (?<filter>.*?) \\) )?
              (?: s/ (?<search>.*?) / (?<replacement>.*?) / (?<all>g)? )?
          ) \\s*
          """,
          Pattern.COMMENTS);
  private static final Pattern REFERENCE = Pattern.compile("\\$([0-9]*)");

  private final String text;
  private final List<Rule> rules = new ArrayList<>();

  private interface Rule {
    Optional<String> apply(List<String> components, String realm, String defaultRealm);
  }

  /// @throws FlagException if a rule is malformed
  public SaslNameRules(String text) {
    this.text = text;
    for (String rest = text.strip(); !rest.isEmpty(); ) {
      Matcher next = RULE.matcher(rest);
      if (!next.lookingAt()) {
        throw malformed(rest);
      }
      try {
        rules.add(next.group("count") == null ? SaslNameRules::byDefault : rule(next));
      } catch (IllegalArgumentException _) {
        throw malformed(next.group().strip());
      }
      rest = rest.substring(next.end());
    }
  }

  private static FlagException malformed(String rule) {
    return new FlagException(
        "invalid rule %s in --zookeeper-kerberos-auth-to-local or security.auth_to_local: use DEFAULT or RULE:[N:TEMPLATE](REGEX)s/REGEX/TEXT/"
            .formatted(FlagParser.quote(rule)));
  }

  private static Optional<String> byDefault(
      List<String> components, String realm, String defaultRealm) {
    return realm.equals(defaultRealm) ? Optional.of(components.getFirst()) : Optional.empty();
  }

  private static Rule rule(Matcher parsed) {
    int count = Integer.parseInt(parsed.group("count"));
    String template = parsed.group("template");
    Pattern filter = Pattern.compile(part(parsed, "filter").orElse(".*"));
    Pattern search = Pattern.compile(part(parsed, "search").orElse(""));
    String replacement = part(parsed, "replacement").orElse("");
    boolean replacesAll = part(parsed, "all").isPresent();
    return (components, realm, _) ->
        Optional.of(components)
            .filter(all -> all.size() == count)
            .map(all -> fill(template, all, realm))
            .filter(filter.asMatchPredicate())
            .map(search::matcher)
            .map(found ->
                replacesAll ? found.replaceAll(replacement) : found.replaceFirst(replacement));
  }

  private static Optional<String> part(Matcher parsed, String name) {
    return Optional.ofNullable(parsed.group(name));
  }

  private static String fill(String template, List<String> components, String realm) {
    return REFERENCE
        .matcher(template)
        .replaceAll(reference -> {
          int number = Integer.parseInt(reference.group(1));
          return Matcher.quoteReplacement(number == 0 ? realm : components.get(number - 1));
        });
  }

  /// The result of the first rule that applies. Empty if none does, if the result has a host or a
  /// realm, or if the rule refers to a component or group that does not exist.
  ///
  /// @param components the parts of the principal before its realm
  public Optional<String> shortName(List<String> components, String realm, String defaultRealm) {
    try {
      return rules.stream()
          .flatMap(rule -> rule.apply(components, realm, defaultRealm).stream())
          .findFirst()
          .filter(name -> !name.contains("/") && !name.contains("@"));
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
