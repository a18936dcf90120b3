/// A network between real nodes with partitions, delays, loss and reordering. Start with
/// [PeerProxy]. It knows the boundaries of frames, but not their content.
///
/// TLS must be off, because the proxy has to see the boundaries.
package io.quorate.testkit.wire;
