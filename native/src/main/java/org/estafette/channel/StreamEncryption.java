package org.estafette.channel;

import java.security.SecureRandom;
import java.util.function.Function;
import javax.crypto.SecretKey;
import org.agrona.MutableDirectBuffer;

/** The sender's end of a stream that is {@linkplain FragmentCipher encrypted}. */
final class StreamEncryption {
  /**
   * The next frame after so many bytes gets a new key. With the longest frame, a key then stays
   * below the 390 GB that RFC 8446, section 5.5, allows for AES-GCM.
   */
  static final long KEY_BYTES = 64L << 30;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Function<byte[], SecretKey> keyOfSalt;
  private final long keyBytes;
  private final FragmentCipher cipher = new FragmentCipher();
  private final byte[] salt = new byte[FragmentCipher.SALT_BYTES];

  // The JDK's ciphers are fast only on arrays.
  private final byte[] plain;
  private final byte[] encrypted;

  private SecretKey key;
  private long used;
  private long number;

  /**
   * @param longest bytes of an encrypted fragment
   * @param keyBytes {@link #KEY_BYTES}, except in tests
   */
  StreamEncryption(Function<byte[], SecretKey> keyOfSalt, int longest, long keyBytes) {
    this.keyOfSalt = keyOfSalt;
    this.keyBytes = keyBytes;
    this.plain = new byte[longest];
    this.encrypted = new byte[longest];
    this.key = newKey();
  }

  private SecretKey newKey() {
    RANDOM.nextBytes(salt);
    used = 0;
    return keyOfSalt.apply(salt);
  }

  /**
   * Encrypts a fragment where it lies. The fragment has left room for the prefix before it, and for
   * the tag behind it.
   *
   * @param length with both
   * @param first whether the fragment begins a frame
   */
  void encrypt(MutableDirectBuffer buffer, int at, int length, boolean first) {
    if (first && used >= keyBytes) {
      key = newKey();
    }
    long head = 2 * number++ + (first ? 1 : 0);
    int prefix = FragmentCipher.prefixBytes(first);
    int bytes = length - prefix - FragmentCipher.TAG_BYTES;
    buffer.getBytes(at + prefix, plain, 0, bytes);
    cipher.encrypt(key, head, plain, bytes, encrypted);
    buffer.putLong(at, head, FrameFormat.ORDER);
    if (first) {
      buffer.putBytes(at + Long.BYTES, salt);
    }
    buffer.putBytes(at + prefix, encrypted, 0, length - prefix);
    used += bytes;
  }
}
