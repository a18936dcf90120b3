package io.quorate.jta.commit;

import java.util.regex.Pattern;

/// The instances that have the same databases under the same names.
///
/// @param name empty if the application has none
public record Application(String name) {
  public static final Application UNNAMED = new Application("");

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,40}");

  public Application {
    if (!name.isEmpty()) {
      requireName("an application", name);
    }
  }

  /// The name of a resource in decisions, such as `shop/accounts`.
  ///
  /// @throws IllegalArgumentException if the name is malformed
  public String resource(String local) {
    requireName("a data source or resource", local);
    return prefix() + local;
  }

  /// The name of a resource without its application.
  public static String local(String resource) {
    return resource.substring(resource.indexOf('/') + 1);
  }

  boolean owns(String resource) {
    return resource.equals(prefix() + local(resource));
  }

  private String prefix() {
    return name.isEmpty() ? "" : name + "/";
  }

  private static void requireName(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "%s cannot be named \"%s\": use up to 40 letters, digits, '_', '.' and '-'"
              .formatted(what, name));
    }
  }
}
