/// Directed graphs of numbered nodes: orders and cycles.
///
/// This package does not know operations, transactions or consistency models.
package io.quorate.checker.graph;
