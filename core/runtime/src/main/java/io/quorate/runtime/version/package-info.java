/// The numbers of releases ([ClusterVersion]), and the formats that each release introduces
/// ([Format]). Codecs use this package, so it depends on no other one.
package io.quorate.runtime.version;
