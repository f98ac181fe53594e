package org.estafette.actor.manage;

import akka.NotUsed;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Tracks the clients of the event stream, so that they get a final event before shutdown. */
final class EventReaders {
  private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final SharedKillSwitch end = KillSwitches.shared("estafette-events");
  private final AtomicInteger count = new AtomicInteger();

  void connected() {
    count.incrementAndGet();
  }

  void disconnected() {
    count.decrementAndGet();
  }

  /** Passes events on until {@link #end}. */
  Flow<ByteString, ByteString, NotUsed> untilShutdown() {
    return Flow.of(ByteString.class).viaMat(end.flow(), (own, ended) -> own);
  }

  /** Ends all streams; returns when their last events have had time to arrive. */
  void end() {
    boolean any = count.get() > 0;
    end.shutdown();
    if (any) {
      // Akka HTTP would close the connections at once, and has no signal for a completed flush.
      LockSupport.parkNanos(DRAIN_NANOS);
    }
  }
}
