/// Reads ranges of keys in bounded memory. [io.quorate.kv.range.RangeRead] is the entry point.
/// Nothing here changes a store.
package io.quorate.kv.range;
