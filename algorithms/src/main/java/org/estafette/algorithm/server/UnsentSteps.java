package org.estafette.algorithm.server;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.ledger.Samples;
import org.jspecify.annotations.Nullable;

/**
 * The counted steps of one worker that are not yet in the model in every parameter. A codec that
 * sends the model in parts holds them back for some rounds, and a direct exchange for as long as it
 * lasts. If they can no longer arrive, the server takes them out of the count and assigns them
 * again.
 *
 * <p>What rounding leaves over in a parameter that was sent does not count as held back.
 */
public final class UnsentSteps {
  /**
   * After this many withdrawals in a row, the worker must push all parameters, to make progress.
   */
  private static final int LOSSES_UNTIL_WHOLE = 2;

  /** The steps of an accepted push. */
  public record Round(long sequence, int shard, Samples samples, long tokens) {}

  /**
   * The state in a checkpoint.
   *
   * @param carried for each part of the model, the sequence number of the last push that carried it
   */
  public record State(List<Round> rounds, List<Long> carried, int parts, boolean mayBeLast) {}

  /** An accepted push, tracked until it and all earlier ones have arrived or been missed. */
  private static final class Transit {
    final long sequence;
    final @Nullable PushPart part;
    Fate fate;

    Transit(long sequence, @Nullable PushPart part, Fate fate) {
      this.sequence = sequence;
      this.part = part;
      this.fate = fate;
    }
  }

  private enum Fate {
    TRAVELS,
    ARRIVED,
    MISSED
  }

  private final Deque<Round> rounds = new ArrayDeque<>();
  private final Deque<Transit> transits = new ArrayDeque<>();
  private long[] carried = {0};
  private long latest;

  /**
   * Pushes up to this number were encoded before the worker learned of a lost slice, so lack it.
   */
  private long incompleteUntil;

  /**
   * The number of parts in which the worker sends the model, unless it is asked for all at once.
   */
  private int parts = 1;

  private boolean restInTrainer;
  private boolean mayBeLast;
  private boolean wantsWhole;
  private boolean lost;
  private int losses;

  UnsentSteps() {}

  /** Records an accepted push, whose values may still travel in a direct exchange. */
  void accepted(Round round, @Nullable PushPart part, boolean travels) {
    rounds.add(round);
    latest = round.sequence();
    parts = part != null ? part.count() : wantsWhole ? parts : 1;
    restInTrainer = part != null && part.restInTrainer();
    // A push that was asked to be whole counts as whole, or a worker could keep the run from
    // ending.
    transits.add(
        new Transit(latest, wantsWhole ? null : part, travels ? Fate.TRAVELS : Fate.ARRIVED));
    advance();
  }

  /** Records the end of a push's direct exchange, and whether all its slices reached the model. */
  void arrived(long sequence, boolean complete) {
    transits.stream()
        .filter(push -> push.sequence == sequence)
        .forEach(push -> push.fate = complete ? Fate.ARRIVED : Fate.MISSED);
    if (!complete) {
      incompleteUntil = Long.MAX_VALUE;
    }
    advance();
  }

  /** Records that the worker is told of its lost slices, which it adds to its next push. */
  void told() {
    incompleteUntil = Math.min(incompleteUntil, latest);
  }

  private void advance() {
    while (!transits.isEmpty() && transits.getFirst().fate != Fate.TRAVELS) {
      Transit push = transits.remove();
      if (push.fate == Fate.ARRIVED && push.sequence > incompleteUntil) {
        carry(push.part, push.sequence);
      }
    }
    long complete = Arrays.stream(carried).min().orElseThrow();
    if (rounds.removeIf(round -> round.sequence() <= complete)) {
      losses = 0;
    }
  }

  /**
   * Records which parts a push has carried. A worker's part counts divide each other, as 2 and 4.
   */
  private void carry(@Nullable PushPart part, long sequence) {
    if (part == null) {
      carried = new long[] {sequence};
      return;
    }
    long[] before = carried;
    if (part.count() > before.length) {
      carried =
          LongStream.range(0, part.count()).map(i -> before[(int) i % before.length]).toArray();
    }
    for (int i = part.turn(); i < carried.length; i += part.count()) {
      carried[i] = sequence;
    }
  }

  /** Records that the rounds which are held back now will never arrive. */
  void lose() {
    lost |= !isEmpty();
  }

  /** Abandoning an overlapped round also drops any unsent parts that the trainer holds. */
  void overlapAbandoned() {
    lost |= restInTrainer && !isEmpty();
  }

  /** Begins a round. If it may be the worker's last, its push must carry all parameters. */
  void begins(boolean last) {
    mayBeLast = last;
    wantsWhole = mayBeLast || losses >= LOSSES_UNTIL_WHOLE;
  }

  boolean mayBeLast() {
    return mayBeLast;
  }

  /** Whether the push of the current round will leave steps behind, which need another round. */
  boolean needsAnotherRound() {
    return parts > 1 && !isEmpty() && !wantsWhole;
  }

  boolean wantsWhole() {
    return wantsWhole;
  }

  int parts() {
    return parts;
  }

  int steps() {
    return rounds.stream().mapToInt(round -> round.samples().steps()).sum();
  }

  boolean isEmpty() {
    return rounds.isEmpty();
  }

  boolean isLost() {
    return lost;
  }

  boolean travels() {
    return !transits.isEmpty();
  }

  /** Gives up all held-back rounds, and returns them. */
  List<Round> withdraw() {
    List<Round> all = List.copyOf(rounds);
    rounds.clear();
    transits.clear();
    carried = new long[] {0};
    incompleteUntil = 0;
    lost = false;
    losses++;
    return all;
  }

  void restart() {
    withdraw();
    losses = 0;
    begins(false);
  }

  @Nullable State state() {
    return isEmpty() && parts == 1 && !mayBeLast
        ? null
        : new State(List.copyOf(rounds), Arrays.stream(carried).boxed().toList(), parts, mayBeLast);
  }

  void restore(State saved) {
    rounds.addAll(saved.rounds());
    carried = saved.carried().stream().mapToLong(Long::longValue).toArray();
    parts = saved.parts();
    begins(saved.mayBeLast());
  }
}
