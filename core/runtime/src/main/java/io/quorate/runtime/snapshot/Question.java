package io.quorate.runtime.snapshot;

import io.quorate.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Stands for a question where many are remembered, since each may be long.
record Question(Bytes digest) {
  static Question of(Bytes text) {
    try {
      return new Question(Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(text.toArray())));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }
}
