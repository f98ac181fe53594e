package org.estafette.channel;

import io.aeron.CncFileDescriptor;
import java.io.File;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * A media driver without a channel, for a process that outlives the processes that use it. They
 * open channels with {@link ChannelConfig.Driver#ELSEWHERE} in its directory; if one of them is
 * killed, the streams of the others are not affected.
 */
public final class SharedDriver implements AutoCloseable {
  private final ChannelConfig config;
  private EmbeddedDriver driver;

  private SharedDriver(ChannelConfig config) {
    this.config = config;
    this.driver = launch(config);
  }

  private static EmbeddedDriver launch(ChannelConfig config) {
    return EmbeddedDriver.launch(
        config,
        ChannelHooks.NONE,
        SteadyClock.INSTANCE,
        e -> ChannelLog.LOG.warn("media driver in {}: {}", config.directory(), e.toString()));
  }

  /**
   * Starts a driver.
   *
   * @param config configuration of the driver; {@link ChannelConfig#driver} is set to {@code
   *     OWN_THREAD}
   * @throws ChannelException if the directory is in use or too small, or the driver cannot start
   */
  public static SharedDriver launch(ChannelConfig.Builder config) {
    return new SharedDriver(config.driver(ChannelConfig.Driver.OWN_THREAD).build());
  }

  public Path directory() {
    return config.directory();
  }

  /** Whether the driver's files exist and its heartbeat is recent. */
  public boolean alive() {
    File control = config.directory().resolve(CncFileDescriptor.CNC_FILE).toFile();
    if (control.length() == 0) {
      return false;
    }
    MappedByteBuffer mapped;
    try {
      mapped = IoUtil.mapExistingFile(control, "the driver's control file");
    } catch (IllegalStateException e) {
      return false; // Deleted since the check.
    }
    try {
      UnsafeBuffer head = CncFileDescriptor.createMetaDataBuffer(mapped);
      if (head.getIntVolatile(CncFileDescriptor.cncVersionOffset(0)) == 0) {
        return false; // Not initialised yet.
      }
      long heartbeat =
          new ManyToOneRingBuffer(CncFileDescriptor.createToDriverBuffer(mapped, head))
              .consumerHeartbeatTime();
      return SteadyClock.INSTANCE.time() - heartbeat <= config.driverTimeout().toMillis();
    } finally {
      IoUtil.unmap(mapped);
    }
  }

  public synchronized void restart() {
    driver.close();
    driver = launch(config);
  }

  /** Closes the driver and deletes its directory. */
  @Override
  public synchronized void close() {
    driver.close();
  }
}
