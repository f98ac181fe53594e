package org.estafette.training.transport;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.ChannelStats;
import org.estafette.channel.DropReason;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/** Counts the frames in a node's tunnels, as the tensor channel counts its own. Thread-safe. */
final class TunnelCounters {
  private final LongAdder framesSent = new LongAdder();
  private final LongAdder bytesSent = new LongAdder();
  private final LongAdder framesReceived = new LongAdder();
  private final LongAdder bytesReceived = new LongAdder();
  private final Map<SendOutcome, Long> unsent = new ConcurrentHashMap<>();
  private final Map<DropReason, Long> refused = new ConcurrentHashMap<>();

  /**
   * A frame that is counted when it has left.
   *
   * @param bit to flip, modulo the frame's length; negative for none
   */
  Frame frame(
      FrameHeader header, byte[] meta, Lease payload, long bytes, long bit, SendCallback done) {
    long body = meta.length + bytes;
    SendCallback counting =
        new SendCallback() {
          @Override
          public void progressed(int more) {
            done.progressed(more);
          }

          @Override
          public void done(SendOutcome outcome, String detail) {
            if (outcome == SendOutcome.SENT) {
              framesSent.increment();
              bytesSent.add(body);
            } else {
              unsent.merge(outcome, 1L, Long::sum);
            }
            done.done(outcome, detail);
          }
        };
    return new Frame(header, meta, payload, bytes, bit < 0 ? -1 : bit % (8 * body), counting);
  }

  /** A listener that counts what it passes on to {@code next}. */
  ChannelListener counting(ChannelListener next) {
    return new ForwardingListener(next) {
      @Override
      public void received(
          FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long bytes) {
        framesReceived.increment();
        bytesReceived.add(meta.remaining() + bytes);
        super.received(header, meta, payload, bytes);
      }

      @Override
      public void refused(@Nullable FrameHeader header, DropReason reason, String detail) {
        refused.merge(reason, 1L, Long::sum);
        super.refused(header, reason, detail);
      }
    };
  }

  /** The statistics of a node without a channel. */
  ChannelStats alone() {
    return plus(new ChannelStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, Map.of(), Map.of()));
  }

  ChannelStats plus(ChannelStats channel) {
    return new ChannelStats(
        channel.framesSent() + framesSent.sum(),
        channel.bytesSent() + bytesSent.sum(),
        channel.framesReceived() + framesReceived.sum(),
        channel.bytesReceived() + bytesReceived.sum(),
        channel.backPressured(),
        channel.adminActions(),
        channel.leaseWaits(),
        channel.linksOpened(),
        channel.linksLost(),
        channel.sessionsOpened(),
        sum(channel.unsent(), unsent),
        sum(channel.refused(), refused));
  }

  private static <K> Map<K, Long> sum(Map<K, Long> a, Map<K, Long> b) {
    Map<K, Long> sum = new HashMap<>(a);
    b.forEach((key, count) -> sum.merge(key, count, Long::sum));
    return sum;
  }
}
