package org.estafette.channel;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import java.util.ArrayDeque;
import java.util.Queue;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing stream to a peer, with the frames queued for it. Used only by the channel's thread.
 *
 * <p>If the stream does not connect or loses its connection, it fails for good, with all its
 * frames; the next send to the peer opens a new one.
 */
final class PeerStream {
  /**
   * Fragments sent per duty cycle. Few, because space in the stream is freed only when the driver
   * runs.
   */
  private static final int SLICE = 4;

  record Route(String channel, int stream, boolean sharedMemory) {}

  private final Endpoint to;
  private final Route route;
  private final ChannelConfig config;
  private final ChannelCounters counters;
  private final ChannelHooks hooks;
  private final Aeron aeron;
  private final long registration;
  private final Queue<OutgoingFrame> waiting = new ArrayDeque<>();
  private @Nullable ExclusivePublication publication;
  private @Nullable FragmentWriter fragments;
  private boolean everConnected;
  private long unconnectedSince;
  private @Nullable SendOutcome failure;
  private String failureDetail = "";

  PeerStream(
      Endpoint to,
      Route route,
      ChannelConfig config,
      ChannelCounters counters,
      ChannelHooks hooks,
      Aeron aeron,
      long now) {
    this.to = to;
    this.route = route;
    this.config = config;
    this.counters = counters;
    this.hooks = hooks;
    this.aeron = aeron;
    this.unconnectedSince = now;
    this.registration = aeron.asyncAddExclusivePublication(route.channel(), route.stream());
    counters.linksOpened.increment();
  }

  Endpoint to() {
    return to;
  }

  void add(OutgoingFrame frame) {
    waiting.add(frame);
  }

  /** Why the stream failed; null while it is usable. */
  @Nullable SendOutcome failure() {
    return failure;
  }

  String failureDetail() {
    return failureDetail;
  }

  /** Removes and returns the next queued frame, or null. */
  @Nullable OutgoingFrame pollWaiting() {
    return waiting.poll();
  }

  /** Sends up to {@link #SLICE} fragments; returns how many. */
  int send(long now) {
    if (failure != null) {
      return 0;
    }
    if (publication == null) {
      publication = open();
    }
    ExclusivePublication stream = publication;
    if (stream == null || !stream.isConnected()) {
      whileUnconnected(now);
      return 0;
    }
    everConnected = true;
    unconnectedSince = now;
    int sent = 0;
    while (sent < SLICE) {
      OutgoingFrame frame = waiting.peek();
      if (frame == null) {
        return sent;
      }
      FragmentWriter writer = fragments == null ? begin(stream) : fragments;
      long before = frame.position;
      long result = writer.next(frame);
      counters.moved(frame.position - before, frame.payloadBytes());
      if (result < 0) {
        handle(result, stream);
        return sent;
      }
      if (frame.ended) {
        waiting.remove();
        counters.framesSent.increment();
        counters.bytesSent.add(frame.bodyBytes());
        frame.finish(SendOutcome.SENT, "");
      }
      sent++;
    }
    return sent;
  }

  /**
   * Created once the stream is open, because its key and the name of its ring depend on the session
   * id.
   */
  private FragmentWriter begin(ExclusivePublication stream) {
    int session = stream.sessionId();
    FrameKey key = config.key();
    // Shared memory never leaves the machine, and only its owner can open it.
    StreamEncryption encryption =
        key == null || route.sharedMemory()
            ? null
            : new StreamEncryption(
                salt -> key.streamKey(config.run(), to, session, salt),
                stream.maxPayloadLength(),
                StreamEncryption.KEY_BYTES);
    RingWriter ring =
        route.sharedMemory() && config.ring() > 0
            ? RingWriter.create(config.directory(), route.stream(), session, config.ring())
            : null;
    FragmentWriter writer = new FragmentWriter(stream, encryption, ring, hooks);
    fragments = writer;
    return writer;
  }

  private @Nullable ExclusivePublication open() {
    try {
      return aeron.getExclusivePublication(registration);
    } catch (RegistrationException e) {
      fail(SendOutcome.NO_STREAM, route.channel() + ": " + e.getMessage());
      return null;
    } catch (AeronException | IllegalStateException e) {
      // The client is closing; the channel detects that in its next duty cycle and reports it.
      return null;
    }
  }

  private void whileUnconnected(long now) {
    if (everConnected && route.sharedMemory()) {
      // In shared memory a lost subscriber never reconnects; over UDP it may.
      fail(SendOutcome.PEER_LOST, "the peer closed its end of " + route.channel());
      return;
    }
    long limit = (everConnected ? config.peerTimeout() : config.connectTimeout()).toNanos();
    if (now - unconnectedSince > limit) {
      fail(
          everConnected ? SendOutcome.PEER_LOST : SendOutcome.NOT_CONNECTED,
          Texts.format(
              "%s silent for %s ms > limit=%s",
              to, (now - unconnectedSince) / 1_000_000, limit / 1_000_000));
    }
  }

  private void handle(long result, ExclusivePublication stream) {
    if (result == Publication.BACK_PRESSURED) {
      counters.backPressured.increment();
    } else if (result == Publication.ADMIN_ACTION) {
      counters.adminActions.increment();
    } else if (result == Publication.MAX_POSITION_EXCEEDED || result == Publication.CLOSED) {
      String why =
          result == Publication.CLOSED
              ? " closed"
              : " reached its maximum position " + stream.position();
      fail(SendOutcome.PEER_LOST, "stream " + route.channel() + why);
    }
    // NOT_CONNECTED is handled in the next duty cycle, through isConnected().
  }

  void fail(SendOutcome why, String detail) {
    if (failure == null) {
      failure = why;
      failureDetail = detail;
    }
  }

  /** Closes the stream but does not finish its queued frames. */
  void close() {
    if (fragments != null) {
      fragments.close();
    }
    if (publication != null) {
      publication.close();
    } else if (!aeron.isClosed()) {
      aeron.asyncRemovePublication(registration);
    }
  }
}
