/// Examines a request before it is executed: whether it is valid, which branches run, and which
/// keys and values it needs. Nothing here changes a store.
package io.quorate.kv.plan;
