/// The file format of bbolt, the database that etcd uses: buckets, each a tree of pages with sorted
/// keys.
///
/// [io.quorate.backup.bbolt.BoltFile] reads files, and [io.quorate.backup.bbolt.BoltFileWriter]
/// writes them from front to back. A file is never changed.
///
/// | page | content |
/// | --- | --- |
/// | 0, 1 | two versions of the head: page size, root bucket, number of pages, checksum |
/// | branch | the first key and the number of each child |
/// | leaf | keys with values. A value can be a bucket: the number of its root, or a small leaf |
/// | free list | the pages that are not used |
///
/// A page with more than fits continues in the pages after it. Numbers are little-endian.
///
/// This package must not know what etcd keeps in the buckets.
package io.quorate.backup.bbolt;
