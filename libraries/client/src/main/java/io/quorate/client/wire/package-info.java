/// Converts and parses the bytes of protobuf messages.
package io.quorate.client.wire;
