package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A corrupt or unauthorised frame is refused and counted once; the next one is accepted. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("system")
class DamageTest {
  /** Large enough for five fragments. */
  private static final int PAYLOAD = 150_000;

  private static final int FRAGMENTS = 5;

  private final BitFlipper bitFlipper = new BitFlipper();
  private final Random random = new Random(77);
  private TestNode host;
  private TestNode guest;
  private int round;

  /** Flips one bit of one fragment when armed. */
  private static final class BitFlipper implements ChannelHooks {
    private volatile int countdown = -1;
    private volatile int position;
    private volatile int mask;

    /**
     * Flips a bit in byte {@code byteAt} (negative: from the end) of the {@code number}-th next
     * fragment.
     */
    void arm(int number, int byteAt, int bit) {
      mask = 1 << bit;
      position = byteAt;
      countdown = number;
    }

    @Override
    public void outgoing(MutableDirectBuffer buffer, int offset, int length) {
      int left = countdown;
      if (left < 0) {
        return;
      }
      countdown = left - 1;
      if (left == 0) {
        int i = offset + (position < 0 ? length + position : position);
        buffer.putByte(i, (byte) (buffer.getByte(i) ^ mask));
      }
    }
  }

  @BeforeEach
  void open() {
    host = TestNode.open(TestNode.config());
    // Without a ring, so that the fragments contain the payload; RingTest covers the ring.
    guest = sharingDriver(TestNode.config().ringBytes(0), bitFlipper);
  }

  @AfterEach
  void close() {
    guest.close();
    host.close();
    assertThat(host.pool.open()).isZero();
    assertThat(host.pool.closedTwice()).isZero();
    assertThat(guest.outgoing.open()).isZero();
    assertThat(guest.outgoing.closedTwice()).isZero();
  }

  private TestNode sharingDriver(ChannelConfig.Builder config, ChannelHooks hooks) {
    return TestNode.open(
        config.directory(host.directory()).driver(ChannelConfig.Driver.ELSEWHERE), hooks);
  }

  /** Sends a damaged and an intact frame; returns why the first was refused. */
  private DropReason refusalOfDamaged(int fragment, int byteAt, int bit) {
    int refused = host.refusals.size();
    int arrived = host.arrivals.size();
    bitFlipper.arm(fragment, byteAt, bit);
    guest.send(host, TestNode.header(1, round++), new byte[10], TestNode.bytes(random, PAYLOAD));
    byte[] intact = TestNode.bytes(random, PAYLOAD);
    FrameHeader header = TestNode.header(1, round++);
    guest.send(host, header, new byte[10], intact);
    host.awaitArrivals(arrived + 1);
    String where = "fragment " + fragment + ", byte " + byteAt + ", bit " + bit;
    assertThat(host.arrivals).as(where).hasSize(arrived + 1);
    TestNode.Arrival arrival = host.arrivals.getLast();
    assertThat(arrival.header()).as(where).isEqualTo(header);
    assertThat(Arrays.equals(arrival.payload(), intact)).as(where).isTrue();
    assertThat(host.refusals).as(where).hasSize(refused + 1);
    assertThat(host.pool.open()).as(where).isZero();
    host.arrivals.clear();
    return host.refusals.getLast().reason();
  }

  @Test
  void shouldRefuseAFrameWithAnyCorruptHeaderByte() {
    for (int i = 0; i < FrameFormat.HEADER_CRC_AT + 4; i++) {
      DropReason expected =
          i < FrameFormat.VERSION_AT
              ? DropReason.WRONG_MAGIC
              : i == FrameFormat.VERSION_AT ? DropReason.WRONG_VERSION : null;
      DropReason refusal = refusalOfDamaged(0, i, i % 8);
      if (expected != null) {
        assertThat(refusal).isEqualTo(expected);
      } else {
        assertThat(refusal)
            .isIn(DropReason.CORRUPT_HEADER, DropReason.MALFORMED, DropReason.NO_BEGINNING);
      }
    }
  }

  @Test
  void shouldRefuseAFrameWithACorruptContinuationHeader() {
    for (int i = 0; i < FrameFormat.CONTINUE_BYTES; i++) {
      for (int fragment = 1; fragment < FRAGMENTS; fragment++) {
        assertThat(refusalOfDamaged(fragment, i, (i + 3) % 8))
            .isIn(
                DropReason.WRONG_MAGIC,
                DropReason.WRONG_VERSION,
                DropReason.CORRUPT_HEADER,
                DropReason.MALFORMED);
      }
    }
  }

  @Test
  void shouldRefuseAFrameWithACorruptBody() {
    for (int metaByte = 0; metaByte < 10; metaByte++) {
      assertThat(refusalOfDamaged(0, FrameFormat.BEGIN_BYTES + metaByte, metaByte % 8))
          .isEqualTo(DropReason.WRONG_CHECKSUM);
    }
    for (int i = 0; i < 60; i++) {
      int at = FrameFormat.BEGIN_BYTES + 10 + random.nextInt(18_000);
      assertThat(refusalOfDamaged(i % (FRAGMENTS - 1), at, random.nextInt(8)))
          .isEqualTo(DropReason.WRONG_CHECKSUM);
    }
  }

  @Test
  void shouldRefuseAFrameWithACorruptTrailer() {
    for (int i = 1; i <= FrameFormat.TRAILER_BYTES; i++) {
      assertThat(refusalOfDamaged(FRAGMENTS - 1, -i, i % 8)).isEqualTo(DropReason.WRONG_CHECKSUM);
    }
  }

  @Test
  void shouldRefuseAFrameWithoutItsFirstFragment() {
    ChannelHooks withoutBegin =
        new ChannelHooks() {
          private boolean first = true;

          @Override
          public void outgoing(MutableDirectBuffer buffer, int offset, int length) {
            if (first) {
              buffer.putByte(offset + FrameFormat.TYPE_AT, FrameFormat.CONTINUE);
              first = false;
            }
          }
        };
    try (TestNode sender = sharingDriver(TestNode.config(), withoutBegin)) {
      sender.send(host, TestNode.header(2, 0), new byte[0], new byte[PAYLOAD]);
      sender.send(host, TestNode.header(2, 1), new byte[0], new byte[PAYLOAD]);
      host.awaitArrivals(1);
      assertThat(host.arrivals.getFirst().header().sequence()).isEqualTo(1);
      assertThat(host.refusals).hasSize(1);
      assertThat(host.refusals.getFirst().reason()).isEqualTo(DropReason.NO_BEGINNING);
    }
  }

  @Test
  void shouldRefuseAnExcessivePayloadLengthBeforeLeasing() {
    ChannelHooks excessiveLength =
        new ChannelHooks() {
          private long length = Long.MAX_VALUE;

          @Override
          public void outgoing(MutableDirectBuffer buffer, int offset, int size) {
            buffer.putLong(offset + FrameFormat.PAYLOAD_BYTES_AT, length, FrameFormat.ORDER);
            length = length == Long.MAX_VALUE ? -1 : Long.MIN_VALUE;
            byte[] head = new byte[FrameFormat.HEADER_BYTES];
            buffer.getBytes(offset, head);
            CRC32C crc = new CRC32C();
            crc.update(head);
            buffer.putInt(
                offset + FrameFormat.HEADER_CRC_AT, (int) crc.getValue(), FrameFormat.ORDER);
          }
        };
    try (TestNode sender = sharingDriver(TestNode.config(), excessiveLength)) {
      for (int i = 0; i < 3; i++) {
        sender.send(host, TestNode.header(2, i), new byte[0], new byte[8]);
      }
      host.awaitRefusals(3);
      assertThat(host.refusals).allMatch(r -> r.reason() == DropReason.TOO_LONG);
      assertThat(host.pool.requested()).isZero();
    }
  }

  @Test
  void shouldRefuseAnExcessiveMetadataLengthBeforeAllocating() {
    ChannelHooks excessiveLength =
        new ChannelHooks() {
          @Override
          public void outgoing(MutableDirectBuffer buffer, int offset, int size) {
            buffer.putInt(offset + FrameFormat.META_BYTES_AT, Integer.MAX_VALUE, FrameFormat.ORDER);
            byte[] head = new byte[FrameFormat.HEADER_BYTES];
            buffer.getBytes(offset, head);
            CRC32C crc = new CRC32C();
            crc.update(head);
            buffer.putInt(
                offset + FrameFormat.HEADER_CRC_AT, (int) crc.getValue(), FrameFormat.ORDER);
          }
        };
    try (TestNode sender = sharingDriver(TestNode.config(), excessiveLength)) {
      sender.send(host, TestNode.header(2, 0), new byte[0], new byte[8]);
      host.awaitRefusals(1);
      assertThat(host.refusals.getLast().reason()).isEqualTo(DropReason.TOO_LONG);
      assertThat(host.pool.requested()).isZero();
    }
  }

  @Test
  void shouldRefuseFramesOfAnotherRun() {
    ChannelConfig other =
        ChannelConfig.builder("other", TestNode.RUN + 1)
            .directory(host.directory())
            .driver(ChannelConfig.Driver.ELSEWHERE)
            .termLength(1 << 20)
            .build();
    try (TensorChannel otherRun = TensorChannel.open(other, guest)) {
      otherRun.send(
          host.channel.endpoint(),
          new FrameHeader(TestNode.RUN + 1, 9, 1, 0, 0),
          new byte[3],
          guest.outgoing.tryLease(300_000),
          SendCallback.IGNORE);
      host.awaitRefusals(1);
      guest.send(host, TestNode.header(1, 0), new byte[0], new byte[100]);
      host.awaitArrivals(1);
    }
    assertThat(host.refusals).hasSize(1);
    assertThat(host.refusals.getLast().reason()).isEqualTo(DropReason.WRONG_RUN);
    assertThat(host.pool.requested()).isEqualTo(1);
  }
}
