package org.estafette.channel;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.status.HeartbeatTimestamp;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a channel with an embedded driver alive after the whole process was suspended: by Ctrl+Z, a
 * debugger, or a paused container or virtual machine. Aeron's client and driver would consider each
 * other dead, because neither has sent a heartbeat. A suspension can come anywhere in a duty cycle,
 * so it is made up for whenever one of them reads the time.
 */
final class SuspendAwareClock implements NanoClock, EpochClock {
  private final long maxCycleNanos;
  private @Nullable Aeron client;
  private long last;
  private long suspendedNanos;

  /** A duty cycle longer than half of the shorter timeout counts as a suspension. */
  SuspendAwareClock(ChannelConfig config) {
    this.maxCycleNanos =
        Math.min(config.clientTimeout().toNanos(), config.driverTimeout().toNanos()) / 2;
  }

  /** Begins to look out for suspensions. The client's thread must also run its driver. */
  synchronized void protect(Aeron own) {
    client = own;
    last = System.nanoTime();
  }

  /** The client's time, without suspensions. */
  @Override
  public synchronized long nanoTime() {
    long now = now();
    return now - suspendedNanos;
  }

  /** The time of heartbeats, that of {@link SteadyClock}. */
  @Override
  public synchronized long time() {
    return TimeUnit.NANOSECONDS.toMillis(now());
  }

  private long now() {
    long now = System.nanoTime();
    long elapsed = now - last;
    last = now;
    if (elapsed > maxCycleNanos && client != null && !client.isClosed()) {
      suspendedNanos += elapsed - maxCycleNanos;
      writeDriverHeartbeat(client.context().cncFile().toPath());
      writeClientHeartbeat(client);
      ChannelLog.LOG.info("this process was suspended for {} s", elapsed / 1_000_000_000);
    }
    return now;
  }

  private static void writeClientHeartbeat(Aeron client) {
    CountersReader counters = client.countersReader();
    int id =
        HeartbeatTimestamp.findCounterIdByRegistrationId(
            counters, HeartbeatTimestamp.HEARTBEAT_TYPE_ID, client.clientId());
    if (id != CountersReader.NULL_COUNTER_ID) {
      counters
          .valuesBuffer()
          .putLongVolatile(CountersReader.counterOffset(id), SteadyClock.INSTANCE.time());
    }
  }

  /** The driver's own next heartbeat would come after the client has checked for it. */
  private static void writeDriverHeartbeat(Path controlFile) {
    MappedByteBuffer file = IoUtil.mapExistingFile(controlFile.toFile(), "control file");
    try {
      UnsafeBuffer head = CncFileDescriptor.createMetaDataBuffer(file);
      new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(file, head))
          .consumerHeartbeatTime(SteadyClock.INSTANCE.time());
    } finally {
      IoUtil.unmap(file);
    }
  }
}
