package org.estafette.algorithm.stage.chain;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.estafette.algorithm.Packet;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * What the stages exchange before they step together. The squared norm is summed from the last
 * stage to the first, behind the last gradient, and the total returns ahead of the next
 * activations, so a flushed pipeline hardly waits for it. The last stage also sends the gradient of
 * a tied table to the first, piece by piece, and gets the sums back; both copies then take the same
 * step.
 */
final class CommonStep implements AutoCloseable {
  private final ChainPlan plan;
  private final int stage;
  private final StageWork work;
  private final Post post;
  private final boolean first;
  private final boolean last;
  private final Deque<Packet> arrived = new ArrayDeque<>();

  /** The pieces of the tied gradient that this step has sent, and that it has received. */
  private int sent;

  private int received;
  private @Nullable Double ofLater;
  private @Nullable Double total;
  private boolean reported;
  private double share = Double.NaN;

  CommonStep(ChainPlan plan, int stage, StageWork work, Post post) {
    this.plan = plan;
    this.stage = stage;
    this.work = work;
    this.post = post;
    this.first = stage == 0;
    this.last = stage == plan.size() - 1;
  }

  /** Takes the packet over, unless it throws. */
  void addTied(Packet packet) {
    Require.argument(
        arrived.size() != Span.WINDOW,
        "more than "
            + Span.WINDOW
            + " pieces of a tied table at once (expected at most that many)");
    arrived.add(packet);
  }

  void addNorm(boolean fromLater, double squared) {
    if (fromLater) {
      ofLater = squared;
    } else {
      total = squared;
    }
  }

  /** This stage's part of the latest total. */
  double share() {
    return share;
  }

  /**
   * Goes on with the exchange, once the stage's own gradient is complete.
   *
   * @param tied pieces of the slice that the other end has, too, in order
   * @return the squared norm of the whole gradient; null while something is missing
   */
  @Nullable Double advance(List<Span> tied) {
    exchange(tied);
    boolean summed = received == tied.size();
    if (!reported && (last || (summed && ofLater != null))) {
      reported = true;
      share = last ? squaredWithout(tied) : work.squaredGradient(0, work.length());
      double sum = share + Objects.requireNonNullElse(ofLater, 0.0);
      ofLater = null;
      if (first) {
        total = sum;
      } else {
        post.send(plan.host(stage - 1), new ChainMessage.Norm(sum));
      }
    }
    Double whole = total;
    if (!reported || !summed || whole == null) {
      return null;
    }
    if (!last) {
      post.send(plan.host(stage + 1), new ChainMessage.Norm(whole));
    }
    total = null;
    reported = false;
    sent = 0;
    received = 0;
    return whole;
  }

  private void exchange(List<Span> tied) {
    int other = plan.host(first ? plan.size() - 1 : 0);
    while (received < tied.size() && !arrived.isEmpty()) {
      Span piece = tied.get(received++);
      long bytes = piece.count() * Float.BYTES;
      try (Packet packet = arrived.remove()) {
        Float32Vector theirs = Post.payload(packet, bytes);
        if (first) {
          post.send(
              other,
              new ChainMessage.Tied(),
              bytes,
              sum -> {
                work.read(StageWork.GRADIENT, piece.offset(), sum);
                sum.axpy(1, theirs);
                work.write(StageWork.GRADIENT, piece.offset(), sum);
              });
        } else {
          work.write(StageWork.GRADIENT, piece.offset(), theirs);
        }
      }
    }
    while (last && sent < Math.min(tied.size(), received + Span.WINDOW)) {
      Span piece = tied.get(sent++);
      post.send(
          other,
          new ChainMessage.Tied(),
          piece.count() * Float.BYTES,
          to -> work.read(StageWork.GRADIENT, piece.offset(), to));
    }
  }

  /** The first stage counts the tied table. */
  private double squaredWithout(List<Span> tied) {
    double sum = 0;
    long at = 0;
    for (Span span : tied.stream().sorted(Comparator.comparingLong(Span::offset)).toList()) {
      sum += span.offset() > at ? work.squaredGradient(at, span.offset() - at) : 0;
      at = span.end();
    }
    return sum + work.squaredGradient(at, work.length() - at);
  }

  @Override
  public void close() {
    arrived.forEach(Packet::close);
    arrived.clear();
  }
}
