/// Encodings and checksums of commands, results and versions. They are stored, or compared between
/// members, so they are the same in every release.
package io.quorate.kv.format;
