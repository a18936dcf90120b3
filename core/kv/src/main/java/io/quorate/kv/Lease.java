package io.quorate.kv;

/// A lease, without its keys.
///
/// @param id chosen by the client or the server; it can be used again when the lease has ended
/// @param number how many leases the store had granted with this one. No other lease ever has it
/// @param ttl how long it lives after it was granted or renewed, in seconds
public record Lease(long id, long number, long ttl) {}
