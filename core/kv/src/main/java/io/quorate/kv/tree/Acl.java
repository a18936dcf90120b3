package io.quorate.kv.tree;

/// Permissions for those whom an identity stands for.
///
/// @param permissions a set of the constants
/// @param scheme such as `world`, `digest`, `ip`, `x509` or `sasl`
/// @param id in the form of the scheme, such as `anyone` or `user:hash`
public record Acl(int permissions, String scheme, String id) {
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int CREATE = 4;
  public static final int DELETE = 8;
  public static final int ADMIN = 16;
  public static final int ALL = READ | WRITE | CREATE | DELETE | ADMIN;

  /// Everybody may do everything.
  public static final Acl OPEN = new Acl(ALL, "world", "anyone");
}
