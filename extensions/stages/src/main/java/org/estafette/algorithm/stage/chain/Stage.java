package org.estafette.algorithm.stage.chain;

import java.util.Arrays;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * One stage of a chain. It is fed with packets, and does one operation at a time, in the order that
 * its schedule fixes. It never waits: sending goes on while it computes. Not thread-safe.
 *
 * <p>Whoever runs it passes on what has arrived, calls {@link #advance} until that returns null,
 * and then waits for another packet. After an exception the stage can only be closed.
 */
public final class Stage implements AutoCloseable {
  private final ChainPlan plan;
  private final int index;
  private final Schedule schedule;
  private final StageWork work;
  private final PacketSender sender;
  private final InFlight inFlight;
  private Post post;
  private StageRound round;

  /**
   * @param index of the stage in the plan, from 0
   * @param work made for the {@link StageNeeds} of that position, and closed with the stage
   */
  public Stage(ChainPlan plan, int index, Schedule schedule, StageWork work, PacketSender sender) {
    this.plan = plan;
    this.index = index;
    this.schedule = schedule;
    this.work = work;
    this.sender = sender;
    this.inFlight = new InFlight(plan, index, schedule, work);
    this.post = new Post(sender, plan.id(), 0);
    this.round = new StageRound(plan, index, schedule, work, inFlight, post);
  }

  public ChainPlan plan() {
    return plan;
  }

  /**
   * Takes a packet over. Those of another chain or an earlier round are dropped, and pieces of
   * vectors are answered at once.
   *
   * @throws IllegalArgumentException if the packet is malformed, or not what that host may send
   */
  public void receive(int host, Packet packet) {
    boolean kept = false;
    try {
      ChainEnvelope envelope = ChainEnvelope.decode(packet.head());
      if (envelope.chain() != plan.id() || envelope.round() < post.round()) {
        return;
      }
      checkSender(host, envelope.message());
      if (envelope.round() > post.round()) {
        // A neighbour may be the first to tell: the driver has left the old round in any case.
        round.close();
        post = new Post(sender, plan.id(), envelope.round());
        round = new StageRound(plan, index, schedule, work, inFlight, post);
      }
      kept = handle(host, envelope.message(), packet);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "stage " + index + " got from host " + host + " " + e.getMessage(), e);
    } finally {
      if (!kept) {
        packet.close();
      }
    }
  }

  /**
   * Does the next operation.
   *
   * @return null if it needs another packet first
   * @throws IllegalArgumentException if a packet does not suit the operation
   */
  public @Nullable Operation advance() {
    return round.advance();
  }

  private void checkSender(int host, ChainMessage message) {
    int from = plan.stageOn(host);
    int last = plan.size() - 1;
    boolean allowed =
        switch (message) {
          case ChainMessage.Put _,
              ChainMessage.Get _,
              ChainMessage.Restore _,
              ChainMessage.Begin _,
              ChainMessage.Tokens _,
              ChainMessage.Stop _ ->
              host == PacketSender.COORDINATOR;
          case ChainMessage.Forward _ -> from >= 0 && from == index - 1;
          case ChainMessage.Backward _ -> from == index + 1;
          case ChainMessage.Norm _ -> from >= 0 && Math.abs(from - index) == 1;
          case ChainMessage.Tied _ -> from >= 0 && last > 0 && Math.abs(from - index) == last;
          case ChainMessage.Taken _, ChainMessage.Got _, ChainMessage.Loss _, ChainMessage.Done _ ->
              false;
        };
    if (!allowed) {
      throw new IllegalArgumentException(
          "a message " + message.getClass().getSimpleName() + " (expected none from there)");
    }
  }

  /** Returns whether the packet is kept. */
  private boolean handle(int host, ChainMessage message, Packet packet) {
    switch (message) {
      case ChainMessage.Put(int vector, Span span) -> {
        work.write(vector, span.offset(), Post.payload(packet, bytes(vector, span)));
        post.send(host, new ChainMessage.Taken());
      }
      case ChainMessage.Get(int vector, Span span) ->
          post.send(
              host,
              new ChainMessage.Got(),
              bytes(vector, span),
              to -> work.read(vector, span.offset(), to));
      case ChainMessage.Restore m -> {
        restore(m);
        post.send(host, new ChainMessage.Taken());
      }
      default -> {
        return round.receive(host, message, packet);
      }
    }
    return false;
  }

  private long bytes(int vector, Span span) {
    if (vector < 0
        || vector > work.moments()
        || !span.within(work.length())
        || span.count() < 1
        || span.count() > Span.PIECE) {
      throw new IllegalArgumentException(
          Texts.format(
              "%d elements at %d of vector %d (expected 1 to %d within the %d of a vector up to"
                  + " %d)",
              span.count(), span.offset(), vector, Span.PIECE, work.length(), work.moments()));
    }
    return span.count() * Float.BYTES;
  }

  private void restore(ChainMessage.Restore message) {
    if (message.reset()) {
      work.resetMoments();
    }
    double[] numbers = work.numbers();
    Arrays.setAll(numbers, i -> i < message.numbers().size() ? message.numbers().get(i) : 0);
  }

  /** Abandons the round, if there is one. */
  @Override
  public void close() {
    round.close();
    work.close();
  }
}
