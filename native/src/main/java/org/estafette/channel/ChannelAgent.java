package org.estafette.channel;

import io.aeron.Aeron;
import io.aeron.Image;
import io.aeron.Subscription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The channel's single thread: runs the embedded driver and the Aeron client, sends queued frames a
 * few fragments at a time, polls all incoming streams, and idles when there is nothing to do.
 */
final class ChannelAgent implements Runnable, ErrorHandler {
  private static final int POLL_LIMIT = 16;
  private static final int MAX_DRIVER_CYCLES = 16;
  private static final long HEALTH_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ChannelConfig config;
  private final ChannelListener listener;
  private final ChannelHooks hooks;

  /** Fault injection: while true, no stream can be opened. */
  volatile BooleanSupplier streamsBlocked = () -> false;

  final ChannelCounters counters = new ChannelCounters();
  private final SuspendAwareClock clock;
  private final AdaptiveIdleStrategy idle;

  /**
   * Frames, and the endpoints of peers to forget. They share a queue, so that forgetting a peer
   * drops no frame that was sent afterwards.
   */
  private final Queue<Object> incoming = new ManyToOneConcurrentLinkedQueue<>();

  private final Queue<Endpoint> expected = new ManyToOneConcurrentLinkedQueue<>();

  private final BooleanSupplier hasPendingWork = this::hasPendingWork;

  /** Number of unfinished frames per peer, to bound the queues. */
  private final ConcurrentMap<Endpoint, AtomicInteger> queued = new ConcurrentHashMap<>();

  private final List<PeerStream> streams = new ArrayList<>();
  private final List<FrameAssembler> assemblers = new ArrayList<>();
  private final Map<UUID, MutableLong> newestOfSalt = new HashMap<>();
  private final CompletableFuture<Boolean> terminated = new CompletableFuture<>();

  private @Nullable EmbeddedDriver driver;
  private @Nullable AgentInvoker driverInvoker;
  private @Nullable Aeron aeron;
  private @Nullable Endpoint self;
  private @Nullable Path controlFile;

  /** The address from which the keys of incoming streams are derived. */
  private @Nullable Endpoint receiver;

  private long nextHealthCheck;
  private volatile boolean closing;
  private volatile boolean refusing;
  private volatile boolean driverKilled;
  private volatile @Nullable Throwable lastError;
  private volatile @Nullable Thread thread;

  ChannelAgent(ChannelConfig config, ChannelListener listener, ChannelHooks hooks) {
    this.config = config;
    this.listener = listener;
    this.hooks = hooks;
    this.idle = new AdaptiveIdleStrategy();
    this.clock = new SuspendAwareClock(config);
  }

  /**
   * Starts driver, client and subscriptions on the caller's thread, then starts the channel's
   * thread.
   */
  Endpoint start() {
    try {
      Endpoint endpoint = connect();
      self = endpoint;
      Thread own = new Thread(this, "estafette-channel-" + config.name());
      own.setDaemon(true);
      thread = own;
      own.start();
      return endpoint;
    } catch (RuntimeException e) {
      release();
      if (String.valueOf(e.getMessage()).contains("Address already in use")) {
        throw new ChannelException(
            Texts.format(
                "UDP port %s:%s is in use (expected a free one for tensors); choose another with"
                    + " --set channel.port=N, or 0 for any free port",
                config.udpHost(), config.udpPort()),
            e);
      }
      if (e instanceof ChannelException) {
        throw e;
      }
      boolean elsewhere = config.driver() == ChannelConfig.Driver.ELSEWHERE;
      String hint = elsewhere ? " (expected a media driver running in that directory)" : "";
      throw new ChannelException(
          Texts.format(
              "channel %s in %s cannot be opened: %s%s",
              config.name(), config.directory(), e.getMessage(), hint),
          e);
    }
  }

  private Endpoint connect() {
    Aeron.Context context =
        new Aeron.Context()
            .aeronDirectoryName(config.directory().toString())
            .clientName(config.name())
            .useConductorAgentInvoker(true)
            .driverTimeoutMs(config.driverTimeout().toMillis())
            .epochClock(clock)
            .nanoClock(clock)
            .errorHandler(this)
            .subscriberErrorHandler(this);
    if (config.driver() != ChannelConfig.Driver.ELSEWHERE) {
      EmbeddedDriver embedded = EmbeddedDriver.launch(config, hooks, clock, this);
      driver = embedded;
      driverInvoker = embedded.invoker();
      context.driverAgentInvoker(driverInvoker);
    }
    Aeron client = Aeron.connect(context);
    aeron = client;
    if (driverInvoker != null) {
      clock.protect(client);
    }
    Path control = context.cncFile().toPath();
    controlFile = control;
    // Correlation ids are unique per driver, so channels in the same directory never share a stream
    // id.
    int stream = 1 + (int) (client.nextCorrelationId() & 0x3FFF_FFFF);
    String host = HostIdentity.of(control);
    String directory = config.directory().toString();
    receiver = new Endpoint(host, directory, stream, null);
    client.addSubscription("aeron:ipc", stream, this::onAvailableImage, this::onUnavailableImage);
    String udp =
        config.udpHost() == null ? null : addUdpSubscription(client, config.udpHost(), stream);
    return new Endpoint(host, directory, stream, udp, config.udpMtu(), 0, config.termLength());
  }

  private String addUdpSubscription(Aeron client, String host, int stream) {
    String address = Endpoint.at(host, config.udpPort());
    Subscription subscription =
        client.addSubscription(
            "aeron:udp?endpoint=" + address,
            stream,
            this::onAvailableImage,
            this::onUnavailableImage);
    long deadline = System.nanoTime() + config.driverTimeout().toNanos();
    while (System.nanoTime() - deadline < 0) {
      String endpoint = subscription.resolvedEndpoint();
      if (endpoint != null) {
        return endpoint;
      }
      runConductors(client);
      Thread.yield();
    }
    throw new ChannelException(
        Texts.format(
            "udp=%s could not be bound within %s (expected a free port)",
            address, config.driverTimeout()),
        null);
  }

  /** Queues a frame. Called by any thread. */
  void send(OutgoingFrame frame) {
    AtomicInteger count =
        queued.compute(
            frame.to,
            (to, n) -> {
              AtomicInteger counter = n == null ? new AtomicInteger() : n;
              counter.incrementAndGet();
              return counter;
            });
    frame.queued = count;
    if (!refusing && count.get() > config.queueFrames()) {
      finish(
          frame,
          SendOutcome.QUEUE_FULL,
          Texts.format(
              "frames waiting for %s=%s, limit=%s",
              frame.to, count.get() - 1, config.queueFrames()));
    } else {
      enqueue(frame);
    }
  }

  /** Queues a frame, however many wait. Called by any thread. */
  void enqueue(OutgoingFrame frame) {
    if (refusing) {
      finish(frame, SendOutcome.CHANNEL_CLOSED, "channel " + config.name() + " is closed");
    } else {
      incoming.add(frame);
      if (refusing) {
        // The thread may have ended since the first check, and then nothing else would drain the
        // queue.
        terminated.join();
        failIncoming();
      }
      idle.wake();
    }
  }

  int queued(Endpoint to) {
    AtomicInteger count = queued.get(to);
    return count == null ? 0 : count.get();
  }

  void connect(Endpoint peer) {
    expected.add(peer);
    idle.wake();
  }

  void forget(Endpoint peer) {
    incoming.add(peer);
    idle.wake();
  }

  /** Returns false if this channel does not run the driver. */
  boolean killDriver() {
    if (driverInvoker == null) {
      return false;
    }
    driverKilled = true;
    idle.wake();
    return true;
  }

  /** Stops the thread and waits for it, unless called on that thread. */
  void close() {
    closing = true;
    idle.wake();
    if (!Thread.currentThread().equals(thread)) {
      terminated.join();
    }
  }

  @Override
  public void run() {
    String lost = null;
    Throwable cause = null;
    try {
      lost = loop();
      cause = lastError;
    } catch (RuntimeException | Error e) {
      cause = e;
      if (aeron != null && aeron.isClosed()) {
        lost = driverLost(e);
      } else {
        ChannelLog.LOG.error("channel {} failed", config.name(), e);
        lost = "channel " + config.name() + " failed: " + e;
      }
    }
    terminate(lost);
    if (lost != null) {
      try {
        listener.channelLost(lost, cause);
      } catch (RuntimeException e) {
        ChannelLog.LOG.warn("listener failed on the loss of channel {}", config.name(), e);
      }
    }
  }

  /**
   * Runs until the channel ends; returns null if the owner closed it, otherwise why it was lost.
   */
  private @Nullable String loop() {
    Aeron client = Objects.requireNonNull(aeron);
    while (!closing) {
      long now = System.nanoTime();
      String lost = health(client, now);
      if (lost != null) {
        return closing ? null : lost;
      }
      int work = 0;
      for (int i = 0; i < assemblers.size(); i++) {
        work += assemblers.get(i).poll(POLL_LIMIT, now);
      }
      // After polling, so that replies to frames just received are sent in the same cycle.
      work += drainQueues(client, now);
      work += send(now);
      int housekeeping = runConductors(client);
      idle.moved(counters.ofLongFrames, now);
      idle.idle(work, housekeeping, streams.size() + assemblers.size(), now, hasPendingWork);
    }
    return null;
  }

  private int runConductors(Aeron client) {
    int work = client.conductorAgentInvoker().invoke();
    if (driverInvoker != null) {
      // One duty cycle of the driver moves one datagram per stream: repeat while there is work.
      int moved = driverInvoker.invoke();
      for (int i = 1; moved > 0 && i < MAX_DRIVER_CYCLES; i++) {
        work += moved;
        moved = driverInvoker.invoke();
      }
      work += moved;
    }
    return work;
  }

  private @Nullable String health(Aeron client, long now) {
    if (client.isClosed() || !client.conductorAgentInvoker().isRunning()) {
      return driverLost(lastError);
    }
    if (driverKilled) {
      return "the media driver in " + config.directory() + " was killed by fault injection";
    }
    if (driverInvoker != null && !driverInvoker.isRunning()) {
      return "the media driver in " + config.directory() + " ended: " + lastError;
    }
    if (now - nextHealthCheck >= 0) {
      nextHealthCheck = now + HEALTH_CHECK_NANOS;
      if (controlFile != null && !Files.exists(controlFile)) {
        return controlFile
            + " was deleted while its media driver was running (systemd's RemoveIPC does that at a"
            + " logout, unless `loginctl enable-linger` was run)";
      }
    }
    return null;
  }

  private String driverLost(@Nullable Throwable why) {
    return "lost the media driver in " + config.directory() + ": " + why;
  }

  private int drainQueues(Aeron client, long now) {
    int work = 0;
    for (Endpoint peer = expected.poll(); peer != null; peer = expected.poll()) {
      streamTo(client, peer, now);
      work++;
    }
    for (Object next = incoming.poll(); next != null; next = incoming.poll()) {
      if (next instanceof OutgoingFrame frame) {
        streamTo(client, frame.to, now).add(frame);
      } else {
        for (PeerStream stream : streams) {
          if (stream.to().equals(next)) {
            stream.fail(SendOutcome.FORGOTTEN, "");
          }
        }
      }
      work++;
    }
    return work;
  }

  private PeerStream streamTo(Aeron client, Endpoint to, long now) {
    for (PeerStream stream : streams) {
      if (stream.to().equals(to) && stream.failure() == null) {
        return stream;
      }
    }
    PeerStream stream = new PeerStream(to, route(to), config, counters, hooks, client, now);
    if (streamsBlocked.getAsBoolean()) {
      stream.fail(
          SendOutcome.NO_STREAM,
          "No space left on device: " + config.directory() + " (fault injection)");
    }
    streams.add(stream);
    return stream;
  }

  private PeerStream.Route route(Endpoint to) {
    boolean shared = self != null && self.sharesMemoryWith(to);
    String channel =
        shared
            ? Texts.format(
                "aeron:ipc?term-length=%d|mtu=%d", config.ipcTermLength(), config.ipcMtu())
            : Texts.format(
                "aeron:udp?endpoint=%s|term-length=%d|mtu=%d",
                to.udp(), config.termTowards(to), config.mtuTowards(to));
    return new PeerStream.Route(channel, to.stream(), shared);
  }

  private int send(long now) {
    int work = 0;
    for (int i = streams.size() - 1; i >= 0; i--) {
      PeerStream stream = streams.get(i);
      work += stream.send(now);
      SendOutcome failure = stream.failure();
      if (failure != null) {
        streams.remove(i);
        abandon(stream, failure, stream.failureDetail());
        if (failure != SendOutcome.FORGOTTEN) {
          counters.linksLost.increment();
          notifyPeerLost(stream, failure);
        }
      }
    }
    return work;
  }

  private void notifyPeerLost(PeerStream stream, SendOutcome failure) {
    try {
      listener.peerLost(stream.to(), failure.sentence() + ": " + stream.failureDetail());
    } catch (RuntimeException e) {
      ChannelLog.LOG.warn("listener failed on the loss of {}", stream.to(), e);
    }
  }

  private void abandon(PeerStream stream, SendOutcome why, String detail) {
    for (OutgoingFrame frame = stream.pollWaiting(); frame != null; frame = stream.pollWaiting()) {
      finish(frame, why, detail);
    }
    stream.close();
    queued.computeIfPresent(stream.to(), (to, count) -> count.get() == 0 ? null : count);
  }

  private void finish(OutgoingFrame frame, SendOutcome outcome, String detail) {
    counters.unsent(outcome);
    frame.finish(outcome, detail);
  }

  private void onAvailableImage(Image image) {
    Endpoint own = Objects.requireNonNull(receiver);
    FrameKey key = config.key();
    int session = image.sessionId();
    StreamDecryption decryption =
        key == null || image.subscription().channel().startsWith("aeron:ipc")
            ? null
            : new StreamDecryption(
                salt -> key.streamKey(config.run(), own, session, salt), newestOfSalt);
    assemblers.add(
        new FrameAssembler(
            image, session, image.sourceIdentity(), config, listener, counters, decryption));
  }

  private void onUnavailableImage(Image image) {
    for (int i = assemblers.size() - 1; i >= 0; i--) {
      if (assemblers.get(i).reads(image)) {
        assemblers.remove(i).close("then the stream from " + image.sourceIdentity() + " ended");
      }
    }
  }

  private boolean hasPendingWork() {
    return closing || !incoming.isEmpty() || !expected.isEmpty();
  }

  @Override
  public void onError(Throwable error) {
    lastError = error;
    ChannelLog.LOG.warn("channel {}: {}", config.name(), error.toString());
  }

  private void terminate(@Nullable String lost) {
    refusing = true;
    SendOutcome outcome = lost == null ? SendOutcome.CHANNEL_CLOSED : SendOutcome.CHANNEL_LOST;
    String detail = lost == null ? "channel " + config.name() + " was closed" : lost;
    try {
      for (PeerStream stream : streams) {
        abandon(stream, outcome, detail);
      }
      streams.clear();
      for (FrameAssembler assembler : assemblers) {
        assembler.close(detail);
      }
      assemblers.clear();
      failIncoming();
      release();
    } catch (RuntimeException e) {
      ChannelLog.LOG.warn("channel {} did not end cleanly", config.name(), e);
    } finally {
      terminated.complete(true);
    }
  }

  private synchronized void failIncoming() {
    for (Object next = incoming.poll(); next != null; next = incoming.poll()) {
      if (next instanceof OutgoingFrame frame) {
        finish(frame, SendOutcome.CHANNEL_CLOSED, "channel " + config.name() + " is closed");
      }
    }
  }

  private void release() {
    CloseHelper.quietCloseAll(aeron, driver);
  }
}
