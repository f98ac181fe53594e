package org.estafette.channel;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * An attacker on the network without the key forges frames, changes them, corrects their checksums,
 * and replays recorded ones. All are refused, and the next valid frame is accepted.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("system")
class ForgeryTest {
  private static final FrameKey KEY =
      FrameKey.of("a key of a cluster, 32 bytes all".getBytes(StandardCharsets.US_ASCII));
  private static final int META = 11;

  /** Small enough for a single fragment. */
  private static final int PAYLOAD = 4000;

  private static final int BODY = META + PAYLOAD;
  private static final int TRAILER = FrameFormat.BEGIN_BYTES + BODY;
  private static final int LENGTH = TRAILER + FrameFormat.TRAILER_BYTES;
  private static final Set<DropReason> HEADER_REFUSALS =
      EnumSet.of(
          DropReason.WRONG_MAGIC,
          DropReason.WRONG_VERSION,
          DropReason.WRONG_RUN,
          DropReason.MALFORMED,
          DropReason.NO_BEGINNING,
          DropReason.NOT_AUTHENTIC);

  private enum Transport {
    IPC,
    UDP
  }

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

  private static TestNode open(
      Transport way, @Nullable TestNode sharingDriver, @Nullable FrameKey key, ChannelHooks hooks) {
    if (way == Transport.UDP) {
      return TestNode.open(TestNode.udpConfig().key(key), hooks);
    }
    ChannelConfig.Builder config = TestNode.config().key(key);
    return TestNode.open(
        sharingDriver == null
            ? config
            : config.directory(sharingDriver.directory()).driver(ChannelConfig.Driver.ELSEWHERE),
        hooks);
  }

  private static void fixChecksums(byte[] fragment) {
    CRC32C crc = new CRC32C();
    crc.update(fragment, 0, FrameFormat.HEADER_BYTES);
    putInt(fragment, FrameFormat.HEADER_CRC_AT, (int) crc.getValue());
    crc.update(fragment, FrameFormat.BEGIN_BYTES, BODY);
    putInt(fragment, TRAILER, (int) crc.getValue());
  }

  private static void putInt(byte[] bytes, int at, int value) {
    for (int i = 0; i < Integer.BYTES; i++) {
      bytes[at + i] = (byte) (value >>> 8 * i);
    }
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
  @EnumSource(Transport.class)
  void shouldRefuseAnyChangeDespiteMatchingChecksums(Transport way) {
    long seed = 1;
    Random random = new Random(seed);
    Wire wire = new Wire();
    try (TestNode to = open(way, null, KEY, ChannelHooks.NONE);
        TestNode from = open(way, to, KEY, wire)) {
      for (int i = 0; i < 200; i++) {
        boolean inHeader = random.nextBoolean();
        int at =
            inHeader
                ? random.nextInt(FrameFormat.HEADER_BYTES)
                : random.nextInt(FrameFormat.HEADER_MAC_AT, LENGTH);
        // fixChecksums would repair the trailer's checksum.
        if (at >= TRAILER && at < TRAILER + FrameFormat.TRAILER_MAC_AT) {
          at = TRAILER + FrameFormat.TRAILER_MAC_AT;
        }
        int where = at;
        int bits = 1 + random.nextInt(255);
        String what = "seed " + seed + ", change " + i + ": byte " + at + " ^ " + bits;
        long leased = to.pool.requested();
        DropReason reason =
            refused(
                    from,
                    to,
                    wire,
                    2L * i,
                    fragment -> {
                      fragment[where] ^= (byte) bits;
                      fixChecksums(fragment);
                    },
                    what)
                .reason();
        if (inHeader) {
          assertThat(reason).as(what).isIn(HEADER_REFUSALS);
        } else {
          assertThat(reason).as(what).isEqualTo(DropReason.NOT_AUTHENTIC);
        }
        boolean headerChecked = at < FrameFormat.BEGIN_BYTES;
        assertThat(to.pool.requested() - leased).as(what).isEqualTo(headerChecked ? 1 : 2);
      }
      assertThat(to.channel.stats().refused().values().stream().reduce(0L, Long::sum))
          .isEqualTo(200);
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void shouldRefuseReplayedFrames(Transport way) {
    Wire wire = new Wire();
    Wire others = new Wire();
    try (TestNode to = open(way, null, KEY, ChannelHooks.NONE);
        TestNode elsewhere = open(way, to, KEY, ChannelHooks.NONE);
        TestNode from = open(way, to, KEY, wire);
        TestNode other = open(way, to, KEY, others)) {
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

  @ParameterizedTest
  @EnumSource(Transport.class)
  void shouldRefuseAFrameWhoseCodesWereRemoved(Transport way) {
    Wire wire = new Wire();
    try (TestNode to = open(way, null, KEY, ChannelHooks.NONE);
        TestNode from = open(way, to, KEY, wire)) {
      TestNode.Refused refused =
          refused(
              from,
              to,
              wire,
              0,
              fragment -> {
                fragment[FrameFormat.FLAGS_AT] &= (byte) ~FrameFormat.KEYED;
                for (int i = 0; i < FrameKey.MAC_BYTES; i++) {
                  fragment[FrameFormat.HEADER_MAC_AT + i] = 0;
                  fragment[TRAILER + FrameFormat.TRAILER_MAC_AT + i] = 0;
                }
                fixChecksums(fragment);
              },
              "downgraded");
      assertThat(refused.reason()).isEqualTo(DropReason.NOT_AUTHENTIC);
      assertThat(refused.detail()).contains("has no authentication code");
      assertThat(to.pool.requested()).as("leases, for the intact frame only").isEqualTo(1);
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void shouldWarnOnceIfTheKeysDiffer(Transport way) {
    FrameKey other =
        FrameKey.of("another key of another cluster!!".getBytes(StandardCharsets.US_ASCII));
    assertThat(keyWarnings(way, KEY, null))
        .singleElement()
        .asString()
        .contains("this channel has a key", "give the sender's node the run's keys");
    assertThat(keyWarnings(way, null, KEY))
        .singleElement()
        .asString()
        .contains("this channel has no key", "security.keys");
    assertThat(keyWarnings(way, KEY, other))
        .singleElement()
        .asString()
        .contains("has a different channel.key", "estafette keys show");
    assertThat(keyWarnings(way, KEY, KEY)).isEmpty();
    assertThat(keyWarnings(way, null, null)).isEmpty();
  }

  /** The key warnings that one frame causes. */
  private static List<String> keyWarnings(
      Transport way, @Nullable FrameKey receivers, @Nullable FrameKey senders) {
    return logged(() -> {
      try (TestNode to = open(way, null, receivers, ChannelHooks.NONE);
          TestNode from = open(way, to, senders, ChannelHooks.NONE)) {
        from.send(to, TestNode.header(1, 0), new byte[3], new byte[PAYLOAD]);
        boolean same = receivers == senders;
        if (same) {
          to.awaitArrivals(1);
        } else {
          to.awaitRefusals(1);
          assertThat(to.refusals.getLast().reason()).isEqualTo(DropReason.NOT_AUTHENTIC);
          assertThat(to.pool.requested()).isZero();
        }
        return to;
      }
    });
  }

  private static List<String> logged(Supplier<TestNode> exchange) {
    Logger logger = (Logger) LoggerFactory.getLogger(TensorChannel.class);
    ListAppender<ILoggingEvent> appender = new ListAppender<>();
    appender.start();
    logger.addAppender(appender);
    try {
      var _ = exchange.get();
      synchronized (appender) {
        return appender.list.stream()
            .map(ILoggingEvent::getFormattedMessage)
            .filter(line -> line.contains("refused a frame"))
            .toList();
      }
    } finally {
      logger.detachAppender(appender);
    }
  }
}
