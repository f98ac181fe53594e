package org.estafette.channel;

import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import javax.crypto.SecretKey;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The receiver's end of a stream that is {@linkplain FragmentCipher encrypted}. */
final class StreamDecryption {
  private final Function<byte[], SecretKey> keyOfSalt;
  private final Map<UUID, MutableLong> newestOfSalt;
  private final FragmentCipher cipher = new FragmentCipher();
  private final UnsafeBuffer fragment = new UnsafeBuffer(new byte[0]);
  private byte[] encrypted = new byte[0];
  private byte[] plain = new byte[0];
  private @Nullable Key key;
  private long head;

  /**
   * @param newest the first long of the last fragment that was used
   */
  private record Key(byte[] salt, SecretKey secret, MutableLong newest) {}

  /**
   * @param newestOfSalt shared by all streams of a channel, and kept as long as the channel.
   *     Otherwise an attacker could open a stream again that has ended, and replay it.
   */
  StreamDecryption(Function<byte[], SecretKey> keyOfSalt, Map<UUID, MutableLong> newestOfSalt) {
    this.keyOfSalt = keyOfSalt;
    this.newestOfSalt = newestOfSalt;
  }

  /** Whether an encrypted fragment claims to begin a frame. */
  static boolean begins(DirectBuffer buffer, int at, int length) {
    return length >= Long.BYTES && (buffer.getLong(at, FrameFormat.ORDER) & 1) != 0;
  }

  /** Decrypts into {@link #fragment}; returns why that must not be used, or null. */
  @Nullable DropReason decrypt(DirectBuffer buffer, int at, int length) {
    boolean salted = begins(buffer, at, length);
    int prefix = FragmentCipher.prefixBytes(salted);
    int bytes = length - prefix;
    if (bytes < FragmentCipher.TAG_BYTES) {
      return DropReason.NOT_AUTHENTIC;
    }
    Key tried = salted ? keyAt(buffer, at + Long.BYTES) : key;
    if (tried == null) {
      return DropReason.NO_BEGINNING;
    }
    if (encrypted.length < bytes) {
      encrypted = new byte[bytes];
      plain = new byte[bytes];
    }
    head = buffer.getLong(at, FrameFormat.ORDER);
    buffer.getBytes(at + prefix, encrypted, 0, bytes);
    if (!cipher.decrypt(tried.secret(), head, encrypted, bytes, plain)) {
      return DropReason.NOT_AUTHENTIC;
    }
    if (head <= tried.newest().get()) {
      return DropReason.REPLAYED;
    }
    if (salted) {
      // Only authentic salts are kept, so that a stranger cannot fill the map.
      newestOfSalt.putIfAbsent(idAt(buffer, at + Long.BYTES), tried.newest());
      key = tried;
    }
    fragment.wrap(plain, 0, bytes - FragmentCipher.TAG_BYTES);
    return null;
  }

  private Key keyAt(DirectBuffer buffer, int at) {
    byte[] salt = new byte[FragmentCipher.SALT_BYTES];
    buffer.getBytes(at, salt);
    if (key != null && Arrays.equals(key.salt(), salt)) {
      return key;
    }
    return new Key(
        salt,
        keyOfSalt.apply(salt),
        newestOfSalt.getOrDefault(idAt(buffer, at), new MutableLong(-1)));
  }

  private static UUID idAt(DirectBuffer buffer, int at) {
    return new UUID(buffer.getLong(at), buffer.getLong(at + Long.BYTES));
  }

  /** What was decrypted last; valid until the next call of {@link #decrypt}. */
  DirectBuffer fragment() {
    return fragment;
  }

  /** The {@link #fragment} has been used. Until then it may come again, as it does for a lease. */
  void used() {
    if (key != null) {
      key.newest().set(head);
    }
  }
}
