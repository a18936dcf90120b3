package io.quorate.archivelibraries;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.aead.AeadConfig;
import com.google.crypto.tink.aead.PredefinedAeadParameters;
import io.quorate.archive.store.ArchiveException;
import io.quorate.archive.store.Cipher;
import io.quorate.archive.store.MissingKeyException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.stream.IntStream;

/// Encrypts with the primary key of a keyset, and decrypts with any. New keys are for XAES-256-GCM,
/// because an archive may have more blocks than random nonces of AES-GCM allow.
final class TinkCipher implements Cipher {
  /// A ciphertext begins with a version and the id of its key.
  private static final int KEY_ID_OFFSET = 1;

  static {
    try {
      AeadConfig.register();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK lacks AES-GCM", e);
    }
  }

  private final KeysetHandle keys;
  private final Aead aead;

  private TinkCipher(KeysetHandle keys) throws GeneralSecurityException {
    this.keys = keys;
    this.aead = keys.getPrimitive(RegistryConfiguration.get(), Aead.class);
  }

  static TinkCipher of(String text) throws ArchiveException {
    try {
      return new TinkCipher(
          TinkJsonProtoKeysetFormat.parseKeyset(
              text, RegistryConfiguration.get(), InsecureSecretKeyAccess.get()));
    } catch (GeneralSecurityException | RuntimeException _) {
      // The library's message may quote the keys.
      throw new ArchiveException("is not a key file of 'quorate archive key', or is incomplete");
    }
  }

  static String newKeys() {
    return withNewKey(KeysetHandle.newBuilder());
  }

  static String rotate(String text) throws ArchiveException {
    return withNewKey(KeysetHandle.newBuilder(of(text).keys));
  }

  private static String withNewKey(KeysetHandle.Builder keys) {
    try {
      keys.addEntry(
          KeysetHandle.generateEntryFromParameters(
                  PredefinedAeadParameters.XAES_256_GCM_192_BIT_NONCE)
              .withRandomId()
              .makePrimary());
      return TinkJsonProtoKeysetFormat.serializeKeyset(
          keys.build(), RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a key", e);
    }
  }

  @Override
  public byte[] seal(byte[] content, byte[] context) {
    try {
      return aead.encrypt(content, context);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt", e);
    }
  }

  @Override
  public byte[] open(byte[] sealed, byte[] context) throws ArchiveException {
    try {
      return aead.decrypt(sealed, context);
    } catch (GeneralSecurityException _) {
      throw failure(sealed);
    }
  }

  private ArchiveException failure(byte[] sealed) {
    if (sealed.length >= KEY_ID_OFFSET + Integer.BYTES) {
      int id = ByteBuffer.wrap(sealed).getInt(KEY_ID_OFFSET);
      if (IntStream.range(0, keys.size()).noneMatch(i -> keys.getAt(i).getId() == id)) {
        return new MissingKeyException(id);
      }
    }
    return new ArchiveException("was changed, or is another object under this name");
  }

  @Override
  public int keyId() {
    return keys.getPrimary().getId();
  }
}
