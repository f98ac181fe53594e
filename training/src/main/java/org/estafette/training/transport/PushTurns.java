package org.estafette.training.transport;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.estafette.channel.FrameHeader;
import org.estafette.memory.FlatVector;
import org.estafette.training.exchange.PortPlan;

/**
 * Lets the pushes of a large model come in one at a time, in the order in which they ask, so that
 * the server's memory does not grow with its workers. A push also waits while answers hold too many
 * versions, since it would add one.
 *
 * <p>Little time is lost, because transfers share the server's link anyway. A slow link is
 * different: a transfer that makes little progress while a push waits is no longer waited for, and
 * keeps its vector beside the others. Thread-safe.
 *
 * <p>A push needs a whole buffer, because the server may apply it only once its checksum and norm
 * are known.
 */
final class PushTurns {
  /** Transfers below this rate are slow: about a third of a gigabit a second. */
  static final double SLOW_BYTES_PER_SECOND = 40e6;

  /** How long a push watches the transfers before it calls them slow. */
  static final long PATIENCE = TimeUnit.SECONDS.toNanos(2);

  /**
   * The channel asks far more often, unless the frame's stream has ended or this process stalls.
   */
  static final long SILENCE = TimeUnit.MILLISECONDS.toNanos(500);

  private final LongSupplier nanos;
  private final IntSupplier held;

  /** When each waiting push has last asked. */
  private final SequencedMap<FrameHeader, Long> waiting = new LinkedHashMap<>();

  private final Set<FrameHeader> arriving = new HashSet<>();
  private final Set<FrameHeader> arrivingSlowly = new HashSet<>();

  /** Answers under way that are not slow. */
  private final List<Answer> answers = new ArrayList<>();

  private boolean serverBusy;
  private boolean watching;
  private long watchedSince;
  private long lastAsked;
  private long bytesIn;
  private long bytesOut;

  /** An answer on its way to a worker. */
  static final class Answer {
    private final FlatVector parameters;

    private Answer(FlatVector parameters) {
      this.parameters = parameters;
    }
  }

  /** {@code held} counts the pushes that are arriving, or that the server has not released yet. */
  PushTurns(LongSupplier nanos, IntSupplier held) {
    this.nanos = nanos;
    this.held = held;
  }

  /** Whether it is this push's turn. It must ask until it is, and then end with {@link #ended}. */
  synchronized boolean admit(FrameHeader push) {
    long now = nanos.getAsLong();
    waiting.put(push, now);
    while (now - waiting.firstEntry().getValue() > SILENCE) {
      waiting.pollFirstEntry();
    }
    if (!waiting.firstEntry().getKey().equals(push)) {
      return false;
    }
    if (full()) {
      watch(now);
      return false;
    }
    waiting.remove(push);
    arriving.add(push);
    watching = false;
    return true;
  }

  /** Whether this push has asked, and has not had its turn. */
  synchronized boolean waits(FrameHeader push) {
    return waiting.containsKey(push);
  }

  private boolean full() {
    return serverBusy
        || held.getAsInt() - arrivingSlowly.size() >= PortPlan.PUSHES_IN_TURN
        || versionsUnderWay() > PortPlan.ANSWERS_IN_TURN;
  }

  private long versionsUnderWay() {
    return answers.size() < 2
        ? answers.size()
        : answers.stream().map(a -> a.parameters).distinct().count();
  }

  private void watch(long now) {
    boolean interrupted = !watching || now - lastAsked > SILENCE;
    lastAsked = now;
    if (!interrupted) {
      if (now - watchedSince < PATIENCE) {
        return;
      }
      double least = SLOW_BYTES_PER_SECOND * (now - watchedSince) / 1e9;
      if (bytesIn < least) {
        arrivingSlowly.addAll(arriving);
        arriving.clear();
      }
      if (bytesOut < least) {
        answers.clear();
      }
    }
    watching = true;
    watchedSince = now;
    bytesIn = 0;
    bytesOut = 0;
  }

  /** More of a frame has arrived. */
  synchronized void progressed(FrameHeader frame, int bytes) {
    if (arriving.contains(frame)) {
      bytesIn += bytes;
    }
  }

  /** A frame is complete, or was refused. */
  synchronized void ended(FrameHeader frame) {
    arriving.remove(frame);
    arrivingSlowly.remove(frame);
  }

  /** An answer is about to be sent; {@link #sent} must follow. */
  synchronized Answer sending(FlatVector parameters) {
    Answer answer = new Answer(parameters);
    answers.add(answer);
    watching = false; // It must not be judged by the time before it.
    return answer;
  }

  /** More of an answer has left. */
  synchronized void progressed(Answer answer, int bytes) {
    if (answers.contains(answer)) {
      bytesOut += bytes;
    }
  }

  /** An answer has left, or could not be sent. */
  synchronized void sent(Answer answer) {
    answers.remove(answer);
  }

  /** The server releases a push before it answers, and the next one must see that answer. */
  synchronized void serverBusy(boolean busy) {
    serverBusy = busy;
  }
}
