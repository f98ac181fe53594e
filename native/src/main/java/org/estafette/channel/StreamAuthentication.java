package org.estafette.channel;

import java.util.EnumMap;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Authentication state of a receiving channel: derives the keys of its streams, detects replayed
 * frames, and logs key errors. Used only by the channel's thread.
 */
final class StreamAuthentication {
  /** Kinds of authentication failure. */
  enum Fault {
    /** The frame has no code. */
    SENDER_WITHOUT_KEY(
        "the frame has no authentication code, but this channel has a key (expected a key on both"
            + " sides): give the sender's node the run's keys, or start the run without"
            + " security.keys"),
    /** The frame has a code, but this channel has no key to verify it. */
    RECEIVER_WITHOUT_KEY(
        "the frame has an authentication code, but this channel has no key (expected a key on both"
            + " sides or on neither): give this node the run's keys as security.keys"),
    /** The code is wrong. */
    OTHER_KEY(
        "the frame's authentication code is wrong: the sender has a different channel.key, or the"
            + " frame was forged or modified (expected the same channel.key in the security.keys of"
            + " both nodes; compare them with `estafette keys show`)"),
    /** The frame was replayed. */
    SEEN("a frame with this number was already received in this stream: it was replayed");

    private final String sentence;

    Fault(String sentence) {
      this.sentence = sentence;
    }

    String sentence() {
      return sentence;
    }
  }

  /** Less than any frame number. */
  private static final long NONE_STARTED = -1;

  private final @Nullable FrameKey key;
  private final long run;
  private final Endpoint self;
  private final String name;
  private final Long2LongHashMap newest = new Long2LongHashMap(NONE_STARTED);
  private final Map<Fault, Long> faults = new EnumMap<>(Fault.class);

  StreamAuthentication(ChannelConfig config, Endpoint self) {
    this.key = config.key();
    this.run = config.run();
    this.name = config.name();
    this.self = self;
  }

  /** The codes of a session's stream; null without a key. */
  @Nullable FrameMac mac(int session) {
    return key == null ? null : FrameMac.ofReceiver(key.streamKey(run, self, session));
  }

  /**
   * Whether the number is greater than that of every frame seen in the session. This must hold
   * across interruptions of the stream: an attacker can reopen a session that has ended, but must
   * not be able to replay its frames.
   */
  boolean isNew(int session, long frame) {
    return frame > newest.get(session);
  }

  /**
   * Records the start of an authenticated frame. The map grows by one entry per connection ever
   * made.
   */
  void started(int session, long frame) {
    newest.put(session, frame);
  }

  /** Logs a key error at its 1st, 2nd, 4th, 8th … occurrence; returns its description. */
  String logFault(Fault fault, String from) {
    long count = faults.merge(fault, 1L, Long::sum);
    if (Long.bitCount(count) == 1) {
      ChannelLog.LOG.warn(
          "channel {} refused a frame from {}: {} (occurrence {})",
          name,
          from,
          fault.sentence(),
          count);
    }
    return fault.sentence();
  }
}
