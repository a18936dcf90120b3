/// Keys and events, which most services use (proto package `mvccpb`). Generated.
package io.quorate.api.mvcc;
