/// The encoding of peer messages ([io.quorate.runtime.codec.PeerCodec]) and of the records in a
/// node's log ([io.quorate.runtime.codec.RecordCodec]).
///
/// Numbers are big-endian. Each variant of a type starts with a tag; tags are never reused. The
/// core types know nothing of their encoding. Malformed input causes a
/// [io.quorate.runtime.codec.MalformedException] before memory is allocated for an unchecked
/// length.
package io.quorate.runtime.codec;
