/// Locks that are bound to leases: the service `v3lockpb.Lock` and its messages. Generated.
package io.quorate.api.lock;
