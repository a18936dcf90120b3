/// Immutable byte sequences ([io.quorate.bytes.Bytes]), the unit that the log stores and the
/// network carries ([io.quorate.bytes.Parcel]), and the encoder and decoder of all binary formats
/// ([io.quorate.bytes.Encoder], [io.quorate.bytes.Decoder]). The bytes of a client's command are
/// wrapped once and then passed on unchanged to the log, the peers and the state machine.
///
/// [io.quorate.bytes.ControlCharacters] escapes untrusted text for logs and terminals.
package io.quorate.bytes;
