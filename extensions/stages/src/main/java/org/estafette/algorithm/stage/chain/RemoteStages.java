package org.estafette.algorithm.stage.chain;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.train.TrainerLostException;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/** The stages as their driver sees them: it moves whole vectors to and from them, in pieces. */
final class RemoteStages {
  private final ChainPlan plan;
  private final Slices slices;
  private final ChainLink link;
  private Post post;

  /** A stage's message of the current round; the packet must be closed. */
  record Answer(int stage, ChainMessage message, Packet packet) implements AutoCloseable {
    @Override
    public void close() {
      packet.close();
    }
  }

  @FunctionalInterface
  interface Receiver {
    void accept(Slices.Piece piece, Float32Vector values);
  }

  RemoteStages(ChainPlan plan, Slices slices, ChainLink link) {
    this.plan = plan;
    this.slices = slices;
    this.link = link;
    this.post = new Post(link, plan.id(), 0);
  }

  /** Begins another round, and so abandons what is left of the one before. */
  Post nextRound() {
    post = new Post(link, plan.id(), post.round() + 1);
    return post;
  }

  Answer receive() {
    while (true) {
      ChainLink.Received received = link.receive();
      Packet packet = received.packet();
      int stage = plan.stageOn(received.host());
      ChainEnvelope envelope;
      try {
        envelope = stage < 0 ? null : ChainEnvelope.decode(packet.head());
      } catch (IllegalArgumentException e) {
        packet.close();
        throw broken(stage, e.getMessage());
      }
      if (envelope != null && envelope.chain() == plan.id() && envelope.round() == post.round()) {
        return new Answer(stage, envelope.message(), packet);
      }
      packet.close();
    }
  }

  TrainerLostException unexpected(Answer answer) {
    return broken(
        answer.stage(),
        "a message "
            + answer.message().getClass().getSimpleName()
            + " (expected none of that kind now)");
  }

  private TrainerLostException broken(int stage, @Nullable String what) {
    return new TrainerLostException(
        "stage " + stage + " (" + plan.stages().get(stage).layers() + ") sent " + what);
  }

  /**
   * Sends each stage its slice of a vector.
   *
   * @param copies where the first stage's copies of tied tensors come from
   */
  void scatter(int vector, Float32Vector from, Float32Vector copies) {
    transfer(
        slices::pieces,
        (stage, piece) ->
            post.send(
                plan.host(stage),
                new ChainMessage.Put(vector, piece.own()),
                piece.own().count() * Float.BYTES,
                to -> to.copyFrom(piece.whole().of(piece.copy() ? copies : from))),
        ChainMessage.Taken.class,
        (_, _) -> {});
  }

  /**
   * Fetches the stages' slices of a vector.
   *
   * @param copies whether to fetch only the first stage's copies of tied tensors, or all the rest
   */
  void gather(int vector, boolean copies, Receiver receiver) {
    transfer(
        stage -> slices.pieces(stage).stream().filter(piece -> piece.copy() == copies).toList(),
        (stage, piece) -> post.send(plan.host(stage), new ChainMessage.Get(vector, piece.own())),
        ChainMessage.Got.class,
        (answer, piece) -> receiver.accept(piece, payload(answer, piece)));
  }

  private Float32Vector payload(Answer answer, Slices.Piece piece) {
    try {
      return Post.payload(answer.packet(), piece.own().count() * Float.BYTES);
    } catch (IllegalArgumentException e) {
      throw broken(answer.stage(), e.getMessage());
    }
  }

  /** Sends a message to each stage, and waits until all have taken it. */
  void restore(ChainMessage.Restore message) {
    transfer(
        _ -> List.of(message),
        (stage, _) -> post.send(plan.host(stage), message),
        ChainMessage.Taken.class,
        (_, _) -> {});
  }

  /** Has a window of requests under way to each stage, which answers them in order. */
  private <T> void transfer(
      IntFunction<List<T>> ofStage,
      BiConsumer<Integer, T> request,
      Class<? extends ChainMessage> expected,
      BiConsumer<Answer, T> answered) {
    Post _ = nextRound();
    List<List<T>> items = IntStream.range(0, plan.size()).mapToObj(ofStage).toList();
    int[] done = new int[plan.size()];
    for (int s = 0; s < plan.size(); s++) {
      for (int i = 0; i < Math.min(Span.WINDOW, items.get(s).size()); i++) {
        request.accept(s, items.get(s).get(i));
      }
    }
    for (int left = items.stream().mapToInt(List::size).sum(); left > 0; left--) {
      try (Answer answer = receive()) {
        List<T> own = items.get(answer.stage());
        int at = done[answer.stage()]++;
        if (!expected.isInstance(answer.message()) || at == own.size()) {
          throw unexpected(answer);
        }
        answered.accept(answer, own.get(at));
        if (at + Span.WINDOW < own.size()) {
          request.accept(answer.stage(), own.get(at + Span.WINDOW));
        }
      }
    }
  }
}
