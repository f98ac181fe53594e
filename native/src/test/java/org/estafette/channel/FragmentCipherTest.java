package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Both ends of an encrypted stream, without a network. */
class FragmentCipherTest {
  private static final FrameKey KEY = FrameKey.of(new byte[32]);
  private static final Endpoint TO = new Endpoint("host", "/dev/shm/a", 5, null);
  private static final byte[] PLAIN = TestNode.bytes(new Random(1), 100);

  private final Map<UUID, MutableLong> seen = new HashMap<>();

  private static SecretKey key(byte[] salt) {
    return KEY.streamKey(1, TO, 9, salt);
  }

  private static StreamEncryption sender(long keyBytes) {
    return new StreamEncryption(FragmentCipherTest::key, 200, keyBytes);
  }

  private StreamDecryption receiver() {
    return new StreamDecryption(FragmentCipherTest::key, seen);
  }

  private static byte[] send(StreamEncryption stream, boolean first) {
    int prefix = FragmentCipher.prefixBytes(first);
    byte[] wire = new byte[prefix + PLAIN.length + FragmentCipher.TAG_BYTES];
    System.arraycopy(PLAIN, 0, wire, prefix, PLAIN.length);
    stream.encrypt(new UnsafeBuffer(wire), 0, wire.length, first);
    return wire;
  }

  private static @Nullable DropReason receive(StreamDecryption stream, byte[] wire) {
    DropReason refusal = stream.decrypt(new UnsafeBuffer(wire), 0, wire.length);
    if (refusal == null) {
      byte[] got = new byte[stream.fragment().capacity()];
      stream.fragment().getBytes(0, got);
      assertThat(got).isEqualTo(PLAIN);
      stream.used();
    }
    return refusal;
  }

  private static byte[] salt(byte[] wire) {
    return Arrays.copyOfRange(wire, Long.BYTES, FragmentCipher.prefixBytes(true));
  }

  @Test
  void aFragmentShouldBePlainAesGcm() throws Exception {
    StreamEncryption stream = sender(StreamEncryption.KEY_BYTES);
    byte[] salt = salt(send(stream, true));
    byte[] wire = send(stream, false);

    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    byte[] nonce = ByteBuffer.allocate(12).putLong(2).array();
    cipher.init(Cipher.DECRYPT_MODE, key(salt), new GCMParameterSpec(128, nonce));
    assertThat(cipher.doFinal(wire, Long.BYTES, wire.length - Long.BYTES)).isEqualTo(PLAIN);
  }

  @Test
  void noKeyAndNonceShouldRepeatWhenTheSameStreamStartsAgain() {
    List<String> encrypted = new ArrayList<>();
    for (int start = 0; start < 20; start++) {
      StreamEncryption stream = sender(StreamEncryption.KEY_BYTES);
      for (int i = 0; i < 20; i++) {
        int at = FragmentCipher.prefixBytes(i % 3 == 0);
        encrypted.add(HexFormat.of().formatHex(send(stream, i % 3 == 0), at, at + 16));
      }
    }
    // The same text under the same key and nonce would give the same bytes.
    assertThat(encrypted).doesNotHaveDuplicates();
  }

  @Test
  void aWornKeyShouldBeReplacedAtTheNextFrame() {
    StreamEncryption from = sender(250);
    StreamDecryption to = receiver();
    List<byte[]> salts = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      byte[] wire = send(from, i % 2 == 0);
      assertThat(receive(to, wire)).isNull();
      if (i % 2 == 0) {
        salts.add(salt(wire));
      }
    }
    assertThat(salts.get(1)).isEqualTo(salts.get(0)).isNotEqualTo(salts.get(2));
  }

  @Test
  void aStreamThatIsOpenedAgainShouldNotTakeItsOldFragments() {
    StreamEncryption from = sender(StreamEncryption.KEY_BYTES);
    byte[] first = send(from, true);
    assertThat(receive(receiver(), first)).isNull();

    StreamDecryption again = receiver();
    assertThat(receive(again, first)).isEqualTo(DropReason.REPLAYED);
    assertThat(receive(again, send(from, false))).isEqualTo(DropReason.NO_BEGINNING);
    assertThat(receive(again, send(from, true))).isNull();
  }

  @Test
  void aFragmentThatWaitsShouldBeTakenWhenItComesAgain() {
    byte[] wire = send(sender(StreamEncryption.KEY_BYTES), true);
    StreamDecryption to = receiver();
    assertThat(to.decrypt(new UnsafeBuffer(wire), 0, wire.length)).isNull();
    assertThat(receive(to, wire)).isNull();
    assertThat(receive(to, wire)).isEqualTo(DropReason.REPLAYED);
  }

  @Test
  void everyChangedBitAndEveryCutShouldBeRefusedAndLeaveNoTrace() {
    byte[] wire = send(sender(StreamEncryption.KEY_BYTES), true);
    StreamDecryption to = receiver();
    for (int bit = 0; bit < 8 * wire.length; bit++) {
      byte[] changed = wire.clone();
      changed[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(receive(to, changed)).as("bit %d", bit).isNotNull();
      assertThat(receive(to, Arrays.copyOf(wire, bit / 8))).as("cut at %d", bit / 8).isNotNull();
    }
    assertThat(seen).isEmpty();
    assertThat(receive(to, wire)).isNull();
  }
}
