package org.estafette.channel;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.SystemUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.EpochClock;
import org.estafette.platform.Network;
import org.estafette.platform.Platform;
import org.jspecify.annotations.Nullable;

/** An Aeron media driver inside this JVM. */
final class EmbeddedDriver implements AutoCloseable {

  private static final int SOCKET_BUFFER = 4 << 20;

  private final DirectoryLock lock;
  private final MediaDriver driver;

  private EmbeddedDriver(DirectoryLock lock, MediaDriver driver) {
    this.lock = lock;
    this.driver = driver;
  }

  /**
   * Starts a driver in {@code config.directory()}.
   *
   * @param clock for heartbeats; it must agree with {@link SteadyClock}
   * @throws ChannelException if the directory is in use or too small, or the driver cannot start
   */
  static EmbeddedDriver launch(
      ChannelConfig config, ChannelHooks hooks, EpochClock clock, ErrorHandler onError) {
    StaleDirectories.sweep(ShmCheck.sharedMemory());
    ShmCheck space =
        ShmCheck.of(
            config.directory(), ShmCheck.needed(config.expectedLinks(), config.termLength()));
    if (!space.enough()) {
      throw new ChannelException(space.message(), null);
    }
    DirectoryLock lock = DirectoryLock.acquire(config.directory());
    boolean launched = false;
    try {
      MediaDriver.Context context = context(config).epochClock(clock).errorHandler(onError);
      hooks.driver(context);
      EmbeddedDriver driver = new EmbeddedDriver(lock, MediaDriver.launch(context));
      // Before any stream exists, so that other users can never read tensors.
      Platform.current().ownerOnly().restrictAll(config.directory());
      launched = true;
      return driver;
    } catch (IOException | RuntimeException e) {
      throw new ChannelException(
          "media driver in " + config.directory() + " cannot start: " + e.getMessage(), e);
    } finally {
      if (!launched) {
        IoUtil.delete(config.directory().toFile(), true);
        lock.close();
      }
    }
  }

  private static MediaDriver.Context context(ChannelConfig config) {
    boolean ownThread = config.driver() == ChannelConfig.Driver.OWN_THREAD;
    Network network = Platform.current().network();
    // Aeron refuses socket buffers larger than the kernel's limit.
    int receiveBuffer = network.receiveBuffer(SOCKET_BUFFER);
    long clientTimeout = config.clientTimeout().toNanos();
    long timer = Math.min(TimeUnit.SECONDS.toNanos(1), clientTimeout / 4);
    IncomingStreams streams = new IncomingStreams(Math.min(ReceiveWindow.WANTED, receiveBuffer));
    return new MediaDriver.Context()
        .aeronDirectoryName(config.directory().toString())
        .dirDeleteOnStart(true)
        .dirDeleteOnShutdown(deletesMappedFiles(config.directory()))
        .warnIfDirectoryExists(false)
        // 16,384 counters, about ten per stream. Aeron's default clears 40 MB at every start.
        .counterValuesBufferLength(
            SystemUtil.getSizeAsInt(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_PROP_NAME, 2 << 20))
        // Resolves names and opens sockets, which is rare; the default strategy wakes 1,000 times a
        // second.
        .asyncExecutorIdleStrategy(new BackoffIdleStrategy(10, 20, 1_000_000, 50_000_000))
        .threadingMode(ownThread ? ThreadingMode.SHARED : ThreadingMode.INVOKER)
        .sharedIdleStrategy(new BackoffIdleStrategy(10, 20, 1_000, 1_000_000))
        .driverTimeoutMs(config.driverTimeout().toMillis())
        .mtuLength(config.udpMtu())
        .ipcMtuLength(config.ipcMtu())
        .publicationTermBufferLength(config.termLength())
        .ipcTermBufferLength(config.ipcTermLength())
        // Reserves the pages when a stream opens: a full tmpfs is then an error and not a SIGBUS
        // later.
        .termBufferSparseFile(false)
        .lowStorageWarningThreshold(0)
        .initialWindowLength(Math.min(config.termLength() / 2, streams.buffer()))
        .congestControlSupplier((_, _, stream, session, term, mtu, _, _, clock, _, _) ->
            streams.open(session, stream, mtu, term, clock.nanoTime()))
        .unicastFlowControlSupplier((channel, _, _) ->
            new Pacer(
                Integer.parseInt(
                    channel
                        .channelUri()
                        .get(
                            CommonContext.MTU_LENGTH_PARAM_NAME, String.valueOf(config.udpMtu())))))
        .receiveChannelEndpointSupplier((channel, dispatcher, status, driver) ->
            new ProbedEndpoint(channel, dispatcher, status, driver, config.run(), streams))
        .socketRcvbufLength(receiveBuffer)
        .socketSndbufLength(network.sendBuffer(SOCKET_BUFFER))
        .imageLivenessTimeoutNs(config.peerTimeout().toNanos())
        .timerIntervalNs(timer)
        .clientLivenessTimeoutNs(clientTimeout)
        // Must exceed the client timeout, or a slow client's claims would be unblocked under it.
        .publicationUnblockTimeoutNs(
            clientTimeout + clientTimeout / 2 + TimeUnit.SECONDS.toNanos(1));
  }

  /** Null if the driver runs on its own thread. */
  @Nullable AgentInvoker invoker() {
    return driver.sharedAgentInvoker();
  }

  @Override
  public void close() {
    try (DirectoryLock _ = lock) {
      driver.close();
      Path directory = driver.context().aeronDirectory().toPath();
      if (!deletesMappedFiles(directory)) {
        // Aeron would fail at the files that other nodes still map. They are swept later.
        IoUtil.delete(directory.toFile(), true);
      }
    }
  }

  private static boolean deletesMappedFiles(Path directory) {
    return Platform.current().files().replacesOpenFiles(directory);
  }
}
