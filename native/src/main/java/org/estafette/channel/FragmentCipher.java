package org.estafette.channel;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * AES-256-GCM for the fragments of one stream between machines. An encrypted fragment is:
 *
 * <pre>
 * its number in the stream, doubled, plus 1 if a salt follows   long
 * the salt of its key, in the first fragment of each frame      16 bytes
 * the whole {@linkplain FrameFormat fragment}, encrypted
 * the tag                                                       16 bytes
 * </pre>
 *
 * <p>The first long is the nonce. A sender draws the salt at random, so no two streams share a key,
 * even after a restart, and within a stream the numbers only grow. Each fragment is authenticated
 * by itself, so a receiver uses no byte before it has verified it.
 */
final class FragmentCipher {
  static final int SALT_BYTES = 16;
  static final int TAG_BYTES = 16;

  private static final int NONCE_BYTES = 12;

  private final Cipher cipher;
  private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);

  FragmentCipher() {
    try {
      cipher = Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /** The bytes that stand before the encrypted ones. */
  static int prefixBytes(boolean salted) {
    return Long.BYTES + (salted ? SALT_BYTES : 0);
  }

  /** Writes {@code length} encrypted bytes and the tag. */
  void encrypt(SecretKey key, long first, byte[] plain, int length, byte[] encrypted) {
    try {
      init(Cipher.ENCRYPT_MODE, key, first).doFinal(plain, 0, length, encrypted, 0);
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  /** Returns whether the {@code length} bytes, which end with the tag, are authentic. */
  boolean decrypt(SecretKey key, long first, byte[] encrypted, int length, byte[] plain) {
    try {
      init(Cipher.DECRYPT_MODE, key, first).doFinal(encrypted, 0, length, plain, 0);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  private Cipher init(int mode, SecretKey key, long first) throws GeneralSecurityException {
    cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce.putLong(0, first).array()));
    return cipher;
  }

  private static ChannelException unusable(GeneralSecurityException e) {
    return new ChannelException("AES-GCM is not usable in this JDK", e);
  }
}
