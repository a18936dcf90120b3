/// Where an archive is kept, and how it is encrypted: [io.quorate.archive.store.ObjectStore] and
/// [io.quorate.archive.store.Cipher]. This package must not know what the objects contain.
package io.quorate.archive.store;
