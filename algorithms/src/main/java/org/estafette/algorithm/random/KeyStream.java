package org.estafette.algorithm.random;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Cryptographically secure random numbers: the ChaCha20 keystream. Used by one thread. */
public final class KeyStream implements RandomGenerator {
  private static final int NONCE_BYTES = 12;
  private static final byte[] ZEROS = new byte[4096];

  private final Cipher cipher;
  private final ByteBuffer bits =
      ByteBuffer.allocate(ZEROS.length).order(ByteOrder.LITTLE_ENDIAN).limit(0);

  /**
   * One of a key's streams, from its beginning.
   *
   * @param key of {@link KeyedNoise#KEY_BYTES} bytes
   * @param number which stream, with {@code part}
   */
  public KeyStream(byte[] key, long number, int part) {
    byte[] nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(number).putInt(part).array();
    try {
      this.cipher = Cipher.getInstance("ChaCha20");
      cipher.init(
          Cipher.ENCRYPT_MODE,
          new SecretKeySpec(key, "ChaCha20"),
          new ChaCha20ParameterSpec(nonce, 0));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks ChaCha20", e);
    }
  }

  @Override
  public long nextLong() {
    return next(Long.BYTES).getLong();
  }

  /** Consumes only 32 bits. */
  @Override
  public int nextInt() {
    return next(Integer.BYTES).getInt();
  }

  @Override
  public double nextGaussian() {
    return CounterRandom.gaussian(nextLong());
  }

  private ByteBuffer next(int bytes) {
    if (bits.remaining() < bytes) {
      bits.clear();
      try {
        cipher.update(ZEROS, 0, ZEROS.length, bits.array(), 0);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("ChaCha20 failed on " + ZEROS.length + " bytes", e);
      }
    }
    return bits;
  }
}
