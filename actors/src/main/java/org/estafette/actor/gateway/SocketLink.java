package org.estafette.actor.gateway;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.estafette.actor.https.MessageSocket;
import org.estafette.channel.SendOutcome;
import org.estafette.training.transport.Frame;
import org.estafette.training.transport.PacketFrames;
import org.estafette.training.transport.Tunnel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One end of the link between a guest and the gateway: a socket for control messages and one for
 * tensors, so that a heartbeat never waits behind a model. If either fails or falls silent, the
 * link ends for good, and all that it still holds is lost. Thread-safe.
 */
final class SocketLink implements Tunnel {
  /** Ticks of silence after which the other end counts as gone. */
  static final int MAX_SILENT_TICKS = 20;

  /** More control messages than this in a tick hold their sender back. */
  static final int MESSAGES_PER_TICK = 2000;

  private static final int TICKS_TO_FINISH = 3;
  private static final Duration THREAD_PATIENCE = Duration.ofSeconds(30);
  private static final long MAX_QUEUED_BYTES = 4 << 20;
  private static final Logger LOG = LoggerFactory.getLogger(SocketLink.class);
  private static final byte[] HEARTBEAT = {};

  private final Side side;
  private final Duration tick;
  private final WatchedSocket control;
  private final WatchedSocket bulk;
  private final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final BlockingQueue<Frame> frames = new LinkedBlockingQueue<>();

  /** Those of the frames that belong to packets. Their senders bound them, and not this link. */
  private final AtomicInteger ofPackets = new AtomicInteger();

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  /** Why this end has sent its last message; null before that. */
  private final AtomicReference<@Nullable String> finishing = new AtomicReference<>();

  private int ticksFinishing;

  /** What differs between the two ends. Its methods are called on the link's threads. */
  interface Side extends FrameReader.Receiver {
    ControlCodec incoming();

    ControlCodec outgoing();

    /**
     * @throws ProtocolException if the message must not have been sent
     */
    void received(Envelope envelope) throws ProtocolException;

    /** How many frames of updates may wait to be sent. */
    int maxFrames();

    default void tick() {}
  }

  SocketLink(Side side, MessageSocket control, MessageSocket bulk, Duration tick) {
    this.side = side;
    this.tick = tick;
    this.control = new WatchedSocket(control);
    this.bulk = new WatchedSocket(bulk);
  }

  void start(String name) {
    FrameReader reader = new FrameReader(bulk, side);
    FrameWriter writer = new FrameWriter(bulk);
    loop(name + "-control-in", this::readMessages);
    loop(name + "-control-out", this::writeMessage);
    loop(name + "-tensors-in", reader::read);
    loop(name + "-tensors-out", () -> writeFrame(writer));
    loop(name + "-watchdog", this::watch);
  }

  private interface Step {
    void take() throws IOException, InterruptedException;
  }

  private void loop(String name, Step step) {
    Runnable steps =
        () -> {
          try {
            while (!ended.isDone()) {
              step.take();
            }
          } catch (ProtocolException e) {
            end("the other end broke the protocol: " + e.getMessage());
          } catch (IOException | InterruptedException e) {
            end(
                "the connection ended"
                    + (e.getMessage() == null ? "" : " (" + e.getMessage() + ")"));
          } catch (RuntimeException e) {
            LOG.error("{} failed", name, e);
            end("the link failed: " + e);
          }
        };
    Thread thread = Thread.ofVirtual().name("estafette-" + name).unstarted(steps);
    threads.add(thread);
    thread.start();
  }

  private void readMessages() throws IOException, InterruptedException {
    long due = System.nanoTime() + tick.toNanos();
    for (int i = 0; i < MESSAGES_PER_TICK && !ended.isDone(); i++) {
      ByteBuffer bytes = control.receive();
      Envelope envelope = bytes.hasRemaining() ? side.incoming().read(bytes) : null;
      if (envelope != null && finishing.get() == null) {
        side.received(envelope);
      } else if (envelope != null && envelope.message() instanceof LinkMessage.Last) {
        end("both ends have closed it");
      }
    }
    if (!ended.isDone()) {
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    }
  }

  private void writeMessage() throws IOException, InterruptedException {
    byte[] message = messages.poll(tick.toNanos(), TimeUnit.NANOSECONDS);
    if (message == null) {
      control.send(ByteBuffer.wrap(HEARTBEAT));
    } else {
      queuedBytes.addAndGet(-message.length);
      control.send(ByteBuffer.wrap(message));
    }
  }

  private void writeFrame(FrameWriter writer) throws IOException, InterruptedException {
    Frame frame = taken(frames.poll(tick.toNanos(), TimeUnit.NANOSECONDS));
    if (frame == null) {
      writer.heartbeat();
      return;
    }
    SendOutcome outcome = SendOutcome.PEER_LOST;
    try {
      writer.write(frame);
      outcome = SendOutcome.SENT;
    } finally {
      frame.finish(outcome, "");
    }
  }

  private void watch() throws InterruptedException {
    Thread.sleep(tick);
    if (Math.max(control.tick(), bulk.tick()) > MAX_SILENT_TICKS) {
      end("no sign of life for " + tick.multipliedBy(MAX_SILENT_TICKS).toSeconds() + " s");
    } else if (finishing.get() != null && ++ticksFinishing > TICKS_TO_FINISH) {
      end("the other end did not close the link");
    } else {
      side.tick();
    }
  }

  /** Ticks for which no control message or heartbeat has come. */
  int silentTicks() {
    return control.silentTicks();
  }

  /** Sends a control message, without blocking. */
  void tell(Envelope envelope) {
    byte[] message = side.outgoing().write(envelope);
    if (ended.isDone()) {
      return;
    }
    if (queuedBytes.addAndGet(message.length) > MAX_QUEUED_BYTES) {
      end("the other end does not read its messages");
    } else {
      messages.add(message);
    }
  }

  @Override
  public void send(Frame frame) {
    if (PacketFrames.is(frame.header())) {
      ofPackets.incrementAndGet();
    } else if (frames.size() - ofPackets.get() >= side.maxFrames()) {
      frame.finish(SendOutcome.QUEUE_FULL, "");
      return;
    }
    frames.add(frame);
    if (ended.isDone()) {
      dropFrames();
    }
  }

  /**
   * Sends a last message, at which the other end closes the link. If this end closed it, the other
   * could see the end of one socket before that message on the other.
   */
  void finish(LinkMessage last, String why) {
    if (finishing.compareAndSet(null, why)) {
      tell(Envelope.of(last));
    }
  }

  /** Ends the link at once. */
  void end(String why) {
    if (ended.complete(Objects.requireNonNullElse(finishing.get(), why))) {
      control.close();
      bulk.close();
      threads.stream().filter(t -> !t.equals(Thread.currentThread())).forEach(Thread::interrupt);
      messages.clear();
      dropFrames();
    }
  }

  private @Nullable Frame taken(@Nullable Frame frame) {
    if (frame != null && PacketFrames.is(frame.header())) {
      ofPackets.decrementAndGet();
    }
    return frame;
  }

  private void dropFrames() {
    for (Frame frame = frames.poll(); frame != null; frame = frames.poll()) {
      frame.finish(SendOutcome.PEER_LOST, "");
    }
  }

  CompletableFuture<String> ended() {
    return ended.copy();
  }

  /** Such a thread is about to end, but on a busy machine it may wait long for a processor. */
  static void awaitInterrupted(Thread thread) throws InterruptedException {
    if (!thread.join(THREAD_PATIENCE)) {
      LOG.warn("{} did not end in {} s", thread.getName(), THREAD_PATIENCE.toSeconds());
    }
  }

  /** Waits until the link has ended and released its vectors, and ends it at the deadline. */
  void await(long deadlineNanos) throws InterruptedException {
    for (Thread thread : threads) {
      if (!thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
        end("it was closed at this end");
        awaitInterrupted(thread);
      }
    }
  }
}
