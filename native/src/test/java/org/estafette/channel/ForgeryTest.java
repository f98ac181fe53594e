package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An attacker on the network without the key reads frames, changes them, and replays recorded ones.
 * It learns nothing, its frames are refused, and the next valid frame is accepted.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("system")
class ForgeryTest {
  private static final FrameKey KEY =
      FrameKey.of("a key of a cluster, 32 bytes all".getBytes(StandardCharsets.US_ASCII));
  private static final int META = 11;

  /** Small enough for a single fragment. */
  private static final int PAYLOAD = 4000;

  /** Records the fragments that a node sends, or changes the next one. */
  private static final class Wire implements ChannelHooks {
    interface Change {
      void of(byte[] fragment);
    }

    final List<byte[]> seen = new ArrayList<>();
    private volatile @Nullable Change next;

    void next(Change change) {
      next = change;
    }

    @Override
    public void outgoing(MutableDirectBuffer buffer, int offset, int length) {
      byte[] fragment = new byte[length];
      buffer.getBytes(offset, fragment);
      Change change = next;
      next = null;
      if (change == null) {
        synchronized (seen) {
          seen.add(fragment);
        }
      } else {
        change.of(fragment);
        buffer.putBytes(offset, fragment);
      }
    }

    byte[] last() {
      synchronized (seen) {
        return seen.getLast();
      }
    }
  }

  private static TestNode open(@Nullable FrameKey key, ChannelHooks hooks) {
    return TestNode.open(TestNode.udpConfig().key(key), hooks);
  }

  /** Sends a frame that is changed in transit, then an intact one; returns the refusal. */
  private static TestNode.Refused refused(
      TestNode from, TestNode to, Wire wire, long sequence, Wire.Change change, String what) {
    Random random = new Random(sequence);
    int before = to.refusals.size();
    int arrived = to.arrivals.size();
    wire.next(change);
    from.send(
        to,
        TestNode.header(1, sequence),
        TestNode.bytes(random, META),
        TestNode.bytes(random, PAYLOAD));
    to.awaitRefusals(before + 1);
    byte[] intact = TestNode.bytes(random, PAYLOAD);
    from.send(to, TestNode.header(1, sequence + 1), TestNode.bytes(random, META), intact);
    to.awaitArrivals(arrived + 1);
    assertThat(to.arrivals).as(what).hasSize(arrived + 1);
    assertThat(to.arrivals.getLast().payload()).as(what).isEqualTo(intact);
    assertThat(to.refusals).as(what).hasSize(before + 1);
    assertThat(to.pool.open()).as(what).isZero();
    return to.refusals.getLast();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theWireShouldShowNothingOfAFrameUnlessThereIsNoKey(boolean keyed) {
    Wire wire = new Wire();
    String secret = "a patient's secret";
    byte[] text = secret.repeat(10_000).getBytes(StandardCharsets.US_ASCII);
    try (TestNode to = open(keyed ? KEY : null, ChannelHooks.NONE);
        TestNode from = open(keyed ? KEY : null, wire)) {
      from.send(to, TestNode.header(1, 0), Arrays.copyOf(text, 100), text);
      to.awaitArrivals(1);
      assertThat(to.arrivals.getLast().payload()).isEqualTo(text);
    }
    assertThat(wire.seen)
        .hasSizeGreaterThan(1)
        .allMatch(fragment ->
            new String(fragment, StandardCharsets.ISO_8859_1).contains(secret) != keyed);
  }

  @Test
  void shouldRefuseAnyChangeBeforeLeasing() {
    Random random = new Random(1);
    Wire wire = new Wire();
    try (TestNode to = open(KEY, ChannelHooks.NONE);
        TestNode from = open(KEY, wire)) {
      for (int i = 0; i < 100; i++) {
        double where = i < 50 ? i / (double) PAYLOAD : random.nextDouble();
        int bits = 1 + random.nextInt(255);
        Wire.Change change = fragment -> fragment[(int) (where * fragment.length)] ^= (byte) bits;
        assertThat(refused(from, to, wire, 2L * i, change, "change " + i).reason())
            .isIn(DropReason.NOT_AUTHENTIC, DropReason.NO_BEGINNING);
      }
      assertThat(to.pool.requested()).as("leases, for the intact frames only").isEqualTo(100);
    }
  }

  @Test
  void shouldRefuseReplayedFrames() {
    Wire wire = new Wire();
    Wire others = new Wire();
    try (TestNode to = open(KEY, ChannelHooks.NONE);
        TestNode elsewhere = open(KEY, ChannelHooks.NONE);
        TestNode from = open(KEY, wire);
        TestNode other = open(KEY, others)) {
      byte[] meta = new byte[META];
      byte[] payload = new byte[PAYLOAD];
      from.send(to, TestNode.header(1, 0), meta, payload);
      other.send(to, TestNode.header(2, 0), meta, payload);
      to.awaitArrivals(2);
      byte[] own = wire.last();
      byte[] ofOther = others.last();
      from.send(elsewhere, TestNode.header(1, 1), meta, payload);
      elsewhere.awaitArrivals(1);
      byte[] toElsewhere = wire.last();
      elsewhere.send(from, TestNode.header(4, 0), meta, payload);
      from.awaitArrivals(1);

      long asked = to.pool.requested();
      assertThat(refused(from, to, wire, 10, replace(own), "replayed").reason())
          .isEqualTo(DropReason.REPLAYED);
      assertThat(refused(from, to, wire, 20, replace(ofOther), "of another stream").reason())
          .isEqualTo(DropReason.NOT_AUTHENTIC);
      assertThat(refused(from, to, wire, 30, replace(toElsewhere), "to another node").reason())
          .isEqualTo(DropReason.NOT_AUTHENTIC);
      assertThat(to.pool.requested() - asked).as("leases, for the intact frames only").isEqualTo(3);
    }
  }

  private static Wire.Change replace(byte[] by) {
    return fragment -> {
      assertThat(fragment).hasSameSizeAs(by);
      System.arraycopy(by, 0, fragment, 0, by.length);
    };
  }

  @Test
  void shouldRefuseAFrameIfTheKeysDiffer() {
    FrameKey other = FrameKey.of(new byte[32]);
    assertThat(refusal(KEY, null)).isEqualTo(DropReason.NOT_AUTHENTIC);
    assertThat(refusal(KEY, other)).isEqualTo(DropReason.NOT_AUTHENTIC);
    assertThat(refusal(null, KEY)).isEqualTo(DropReason.WRONG_MAGIC);
  }

  private static DropReason refusal(@Nullable FrameKey receivers, @Nullable FrameKey senders) {
    try (TestNode to = open(receivers, ChannelHooks.NONE);
        TestNode from = open(senders, ChannelHooks.NONE)) {
      from.send(to, TestNode.header(1, 0), new byte[3], new byte[PAYLOAD]);
      to.awaitRefusals(1);
      assertThat(to.pool.requested()).isZero();
      return to.refusals.getLast().reason();
    }
  }
}
