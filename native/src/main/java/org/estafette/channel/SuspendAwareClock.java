package org.estafette.channel;

import io.aeron.CncFileDescriptor;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import org.agrona.IoUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * Keeps a channel alive that runs its media driver itself when the whole process was stopped for a
 * while: by Ctrl+Z, a debugger, or a paused container or virtual machine. Aeron's client and driver
 * would take each other for dead, because neither has sent a heartbeat.
 */
final class SuspendAwareClock implements NanoClock {
  private final long longest;
  private long last;
  private boolean started;
  private long suspendedNanos;

  /** A duty cycle longer than half of the shorter timeout counts as a suspension. */
  SuspendAwareClock(ChannelConfig config) {
    this.longest = Math.min(config.clientTimeout().toNanos(), config.driverTimeout().toNanos()) / 2;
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
    long passed = started ? now - last : 0;
    last = now;
    started = true;
    if (passed > longest) {
      // What is left is enough for the client to send its own heartbeat.
      suspendedNanos += passed - longest;
      writeDriverHeartbeat(controlFile);
      ChannelLog.LOG.info("this process stood still for {} s", passed / 1_000_000_000);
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
