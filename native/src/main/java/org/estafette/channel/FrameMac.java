package org.estafette.channel;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.IvParameterSpec;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Message authentication codes for one stream: ChaCha20-Poly1305 (RFC 8439) over associated data,
 * with an empty plaintext. It is by far the JDK's fastest MAC for data that arrives in chunks. The
 * nonce consists of the code's scope and the frame number; it is never reused, as frame numbers are
 * unique in a stream and each stream has its own key.
 *
 * <p>On one thread of a Zen 4, frames of 8 MB pass at 10.7 GB/s through an array of 8 KiB and at
 * 0.9 without it, against 1.8 for HMAC-SHA256 and 0.1 for AES-GMAC. A stream's key needs no
 * handshake, and does not depend on the receiver's UDP address, which NAT changes.
 */
final class FrameMac {
  /** Covers only the header, so that it can be verified before memory is leased. */
  static final byte HEADER = 1;

  /** Covers header, metadata and payload. */
  static final byte FRAME = 2;

  private static final int NONCE_BYTES = 12;
  private static final int NUMBER_AT = 4;

  private final Cipher cipher;
  private final SecretKey key;
  private final int mode;
  private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES);

  // The JDK is fast only on arrays: it processes direct buffers 16 bytes at a time.
  private final byte[] chunk = new byte[PayloadMemory.CHUNK];
  private final byte[] mac = new byte[FrameKey.MAC_BYTES];

  private FrameMac(SecretKey key, int mode) {
    this.key = key;
    this.mode = mode;
    try {
      this.cipher = Cipher.getInstance("ChaCha20-Poly1305");
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  static FrameMac ofSender(SecretKey streamKey) {
    return new FrameMac(streamKey, Cipher.ENCRYPT_MODE);
  }

  static FrameMac ofReceiver(SecretKey streamKey) {
    return new FrameMac(streamKey, Cipher.DECRYPT_MODE);
  }

  /** Starts a new code, discarding an unfinished one. */
  void begin(byte scope, long frame, byte[] header) {
    nonce.put(0, scope).putLong(NUMBER_AT, frame);
    try {
      cipher.init(mode, key, new IvParameterSpec(nonce.array()));
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
    cipher.updateAAD(header);
  }

  void update(byte[] bytes, int offset, int length) {
    cipher.updateAAD(bytes, offset, length);
  }

  /**
   * Adds the remaining bytes, at most {@link PayloadMemory#CHUNK}, and moves the buffer's position
   * to its limit.
   */
  void update(ByteBuffer bytes) {
    int length = bytes.remaining();
    bytes.get(chunk, 0, length);
    cipher.updateAAD(chunk, 0, length);
  }

  /** Finishes the code and writes it. */
  void put(MutableDirectBuffer buffer, int at) {
    try {
      cipher.doFinal(mac, 0);
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
    buffer.putBytes(at, mac);
  }

  /** Finishes the code and compares it with the one in the buffer, in constant time. */
  boolean matches(DirectBuffer buffer, int at) {
    buffer.getBytes(at, mac);
    try {
      cipher.doFinal(mac, 0, mac.length, chunk, 0);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  private static ChannelException unusable(GeneralSecurityException e) {
    return new ChannelException("ChaCha20-Poly1305 is not usable in this JDK", e);
  }
}
