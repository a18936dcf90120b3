package io.quorate.kv.tree;

/// Something that a client has proved about itself.
///
/// @param scheme such as `digest`, `ip`, `x509`, `sasl`, or `super`, who may do everything
public record Identity(String scheme, String id) {}
