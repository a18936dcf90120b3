/// Limits the memory of responses that are being built.
package io.quorate.grpc.memory;
