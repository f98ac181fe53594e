package org.estafette.channel;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The mutable counters behind {@link ChannelStats}. */
final class ChannelCounters {
  /** On a slow line, nobody waits for the microseconds of such a frame. */
  private static final long LONG_FRAME = 1 << 20;

  final LongAdder framesSent = new LongAdder();
  final LongAdder bytesSent = new LongAdder();
  final LongAdder framesReceived = new LongAdder();
  final LongAdder bytesReceived = new LongAdder();
  final LongAdder backPressured = new LongAdder();
  final LongAdder adminActions = new LongAdder();
  final LongAdder leaseWaits = new LongAdder();
  final LongAdder linksOpened = new LongAdder();
  final LongAdder linksLost = new LongAdder();
  final LongAdder sessionsOpened = new LongAdder();

  /** Bytes of long frames that have been written or read. Used by the channel's thread only. */
  long ofLongFrames;

  private final AtomicLongArray unsent = new AtomicLongArray(SendOutcome.values().length);
  private final AtomicLongArray refused = new AtomicLongArray(DropReason.values().length);

  /** Some bytes of a frame with such a payload have been written or read. */
  void moved(long bytes, long payloadBytes) {
    ofLongFrames += payloadBytes >= LONG_FRAME ? bytes : 0;
  }

  void unsent(SendOutcome outcome) {
    unsent.incrementAndGet(outcome.ordinal());
  }

  void refused(DropReason reason) {
    refused.incrementAndGet(reason.ordinal());
  }

  ChannelStats snapshot() {
    return new ChannelStats(
        framesSent.sum(),
        bytesSent.sum(),
        framesReceived.sum(),
        bytesReceived.sum(),
        backPressured.sum(),
        adminActions.sum(),
        leaseWaits.sum(),
        linksOpened.sum(),
        linksLost.sum(),
        sessionsOpened.sum(),
        occurred(SendOutcome.values(), unsent),
        occurred(DropReason.values(), refused));
  }

  private static <E extends Enum<E>> Map<E, Long> occurred(E[] all, AtomicLongArray counts) {
    return Stream.of(all)
        .filter(each -> counts.get(each.ordinal()) > 0)
        .collect(Collectors.toMap(each -> each, each -> counts.get(each.ordinal())));
  }
}
