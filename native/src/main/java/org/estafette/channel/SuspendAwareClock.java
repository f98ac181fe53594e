package org.estafette.channel;

import io.aeron.CncFileDescriptor;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import org.agrona.IoUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * Keeps a channel with an embedded driver alive after the whole process was suspended: by Ctrl+Z, a
 * debugger, or a paused container or virtual machine. Aeron's client and driver would consider each
 * other dead, because neither has sent a heartbeat.
 */
final class SuspendAwareClock implements NanoClock {
  private final long maxCycleNanos;
  private long last;
  private boolean started;
  private long suspendedNanos;

  /** A duty cycle longer than half of the shorter timeout counts as a suspension. */
  SuspendAwareClock(ChannelConfig config) {
    this.maxCycleNanos =
        Math.min(config.clientTimeout().toNanos(), config.driverTimeout().toNanos()) / 2;
  }

  /** The client's time, without suspensions. */
  @Override
  public long nanoTime() {
    return System.nanoTime() - suspendedNanos;
  }

  /**
   * To be called before each duty cycle of the client, which is followed by one of the driver.
   *
   * @param controlFile of the driver
   */
  void beforeDutyCycle(Path controlFile) {
    long now = System.nanoTime();
    long elapsed = started ? now - last : 0;
    last = now;
    started = true;
    if (elapsed > maxCycleNanos) {
      // What is left is enough for the client to send its own heartbeat.
      suspendedNanos += elapsed - maxCycleNanos;
      writeDriverHeartbeat(controlFile);
      ChannelLog.LOG.info("this process was suspended for {} s", elapsed / 1_000_000_000);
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
