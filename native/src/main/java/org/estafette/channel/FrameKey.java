package org.estafette.channel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * The key that protects frames between machines. It is not used directly: each stream has its own
 * key, derived with HKDF-SHA256 from this key, the sender's random salt, the run, the receiver and
 * the sender's session. A recorded frame is therefore invalid in another run, at another receiver,
 * in the opposite direction and on another stream. The key never appears in messages.
 */
public final class FrameKey {
  private static final int MIN_BYTES = 16;
  private static final int STREAM_KEY_BYTES = 32;
  private static final byte[] PURPOSE = "estafette frames 3".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] FINGERPRINT =
      "estafette channel key fingerprint".getBytes(StandardCharsets.US_ASCII);
  private static final int FINGERPRINT_BYTES = 8;

  private final byte[] secret;

  private FrameKey(byte[] secret) {
    this.secret = secret;
  }

  /**
   * Creates a key from a copy of {@code secret}.
   *
   * @throws IllegalArgumentException if it is shorter than 16 bytes
   */
  public static FrameKey of(byte[] secret) {
    if (secret.length < MIN_BYTES) {
      throw new IllegalArgumentException(
          "key of " + secret.length + " bytes (expected at least " + MIN_BYTES + ")");
    }
    return new FrameKey(secret.clone());
  }

  /**
   * Derives the key of a stream.
   *
   * @param receiver the receiver; its UDP address is ignored, as it may have several
   * @param session the sender's session id, chosen by its media driver
   */
  SecretKey streamKey(long run, Endpoint receiver, int session, byte[] salt) {
    byte[] host = receiver.host().getBytes(StandardCharsets.UTF_8);
    byte[] directory = receiver.directory().getBytes(StandardCharsets.UTF_8);
    byte[] stream =
        ByteBuffer.allocate(PURPOSE.length + 24 + host.length + directory.length)
            .put(PURPOSE)
            .putLong(run)
            .putInt(receiver.stream())
            .putInt(session)
            .putInt(host.length)
            .put(host)
            .putInt(directory.length)
            .put(directory)
            .array();
    try {
      return KDF.getInstance("HKDF-SHA256")
          .deriveKey(
              "AES",
              HKDFParameterSpec.ofExtract()
                  .addIKM(secret)
                  .addSalt(salt)
                  .thenExpand(stream, STREAM_KEY_BYTES));
    } catch (GeneralSecurityException e) {
      throw new ChannelException("HKDF-SHA256 is not usable in this JDK", e);
    }
  }

  /**
   * 16 hexadecimal digits that identify the key without revealing it, so that two nodes can check
   * that they have the same one.
   */
  public String fingerprint() {
    try {
      return HexFormat.of()
          .formatHex(
              KDF.getInstance("HKDF-SHA256")
                  .deriveData(
                      HKDFParameterSpec.ofExtract()
                          .addIKM(secret)
                          .thenExpand(FINGERPRINT, FINGERPRINT_BYTES)));
    } catch (GeneralSecurityException e) {
      throw new ChannelException("HKDF-SHA256 is not usable in this JDK", e);
    }
  }

  @Override
  public String toString() {
    return "FrameKey[hidden]";
  }
}
