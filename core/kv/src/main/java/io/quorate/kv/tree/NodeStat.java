package io.quorate.kv.tree;

/// What ZooKeeper tells about a node besides its data. Times are Unix milliseconds, and `...Zxid`
/// are revisions of the store.
///
/// @param aclVersion of the list of permissions
/// @param ephemeralOwner the session with which the node ends, or 0
/// @param childrenVersion the number of creations and deletions of children
/// @param childrenZxid when a child was last created or deleted
public record NodeStat(
    long createdZxid,
    long modifiedZxid,
    long createdTime,
    long modifiedTime,
    int version,
    int childrenVersion,
    int aclVersion,
    long ephemeralOwner,
    int dataLength,
    int childCount,
    long childrenZxid) {}
