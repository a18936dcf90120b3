/// Periodic searches of the tree, for unused znodes and exceeded soft quotas.
package io.quorate.zookeeper.upkeep;
