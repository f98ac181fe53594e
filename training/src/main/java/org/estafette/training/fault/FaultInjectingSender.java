package org.estafette.training.fault;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.channel.SendOutcome;
import org.estafette.fault.ActiveFaults;
import org.estafette.memory.Lease;

/**
 * Applies injected faults to frames before they reach the channel: frames are dropped, delayed,
 * duplicated, or sent with a changed bit that the receiver's checksum must detect.
 */
public final class FaultInjectingSender implements FrameSender {
  private final FrameCarrier channel;
  private final NodeFaults activeFaults;
  private final FrameFaultListener listener;
  private final LongFunction<PeerId> peers;
  private final ScheduledThreadPoolExecutor scheduler;

  /** What releases each delayed frame. Whoever removes it sends or releases that frame. */
  private final Set<Runnable> delayed = ConcurrentHashMap.newKeySet();

  private final AtomicLong damaged = new AtomicLong();
  private volatile boolean closed;

  /** Wraps the channel. {@code peers} maps a frame's addresses to their names in fault plans. */
  public FaultInjectingSender(
      String name,
      FrameCarrier channel,
      NodeFaults activeFaults,
      FrameFaultListener listener,
      LongFunction<PeerId> peers) {
    this.peers = peers;
    this.channel = channel;
    this.activeFaults = activeFaults;
    this.listener = listener;
    this.scheduler =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("estafette-faults-" + name).daemon().factory());
    scheduler.setKeepAliveTime(1, TimeUnit.SECONDS);
    scheduler.allowCoreThreadTimeOut(true);
  }

  @Override
  public void send(
      Endpoint to, FrameHeader frame, byte[] meta, Lease payload, long bytes, SendCallback done) {
    ActiveFaults.Impairment impairment =
        activeFaults.impairment(peers.apply(frame.sender()), peers.apply(frame.destination()));
    if (!impairment.arrives()) {
      listener.lost(frame, impairment.lost());
      if (impairment.lost().equals(ActiveFaults.CHECKSUM)) {
        // Flips a different bit each time, in the header or the payload.
        long bit = damaged.getAndIncrement() * 0x9E3779B97F4A7C15L >>> 1;
        channel.damaging(bit).send(to, frame, meta, payload, bytes, done);
      } else {
        // Reported as sent, because a real sender does not notice the loss either.
        payload.close();
        done.done(SendOutcome.SENT, "");
      }
      return;
    }
    if (impairment.twice()) {
      Lease same = payload.retain();
      listener.duplicated(frame);
      SendCallback duplicateDone =
          (outcome, detail) -> {
            if (outcome != SendOutcome.SENT) {
              listener.lost(frame, outcome.sentence());
            }
          };
      after(impairment.delay() + impairment.duplicateDelay())
          .send(to, frame, meta, same, bytes, duplicateDone);
    }
    FrameSender way = impairment.delay() > 0 ? after(impairment.delay()) : channel;
    way.send(to, frame, meta, payload, bytes, done);
  }

  /** A sender that delays its frames. Each is sent or released exactly once. */
  private FrameSender after(double seconds) {
    return (to, frame, meta, payload, bytes, done) -> {
      Runnable release =
          () -> {
            payload.close();
            done.done(
                SendOutcome.CHANNEL_CLOSED, "still delayed by a fault when the node shut down");
          };
      Runnable send =
          () -> {
            try {
              if (delayed.remove(release)) {
                channel.send(to, frame, meta, payload, bytes, done);
              }
            } catch (IllegalArgumentException e) {
              payload.close();
              done.done(SendOutcome.NOT_CONNECTED, String.valueOf(e.getMessage()));
            }
          };
      delayed.add(release);
      try {
        scheduler.schedule(send, (long) (seconds * 1e9), TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        drop(release); // The node is shutting down.
      }
      if (closed) {
        drop(release);
      }
    };
  }

  private void drop(Runnable release) {
    if (delayed.remove(release)) {
      release.run();
    }
  }

  @Override
  public void close() {
    closed = true;
    scheduler.shutdownNow();
    delayed.forEach(this::drop);
  }
}
