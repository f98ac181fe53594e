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
  /** After so many losses in a row, only whole pushes can show that the worker gets anywhere. */
  private static final int LOSSES_UNTIL_WHOLE = 2;

  /** The steps of an accepted push. */
  public record Round(long sequence, int shard, Samples samples, long tokens) {}

  /**
   * What a checkpoint keeps.
   *
   * @param carried for each part of the model, the latest push that has carried it
   */
  public record State(List<Round> rounds, List<Long> carried, int parts, boolean mayBeLast) {}

  /** An accepted push, until it and all earlier ones have arrived or been given back. */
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

  /** The pushes up to this one were encoded before the worker took back a slice that was missed. */
  private long incompleteUntil;

  /** The parts in which the worker sends the model unless it is asked for all. */
  private int parts = 1;

  private boolean restInTrainer;
  private boolean mayBeLast;
  private boolean wantsWhole;
  private boolean lost;
  private int losses;

  UnsentSteps() {}

  /**
   * Records an accepted push.
   *
   * @param travels whether its values are still on their way between the workers
   */
  void accepted(Round round, @Nullable PushPart part, boolean travels) {
    rounds.add(round);
    latest = round.sequence();
    parts = part != null ? part.count() : wantsWhole ? parts : 1;
    restInTrainer = part != null && part.restInTrainer();
    // A worker that disregards the wish could otherwise keep the run from ending.
    transits.add(
        new Transit(latest, wantsWhole ? null : part, travels ? Fate.TRAVELS : Fate.ARRIVED));
    advance();
  }

  /** A push that was on its way has reached the model in every slice, or has not. */
  void arrived(long sequence, boolean complete) {
    transits.stream()
        .filter(push -> push.sequence == sequence)
        .forEach(push -> push.fate = complete ? Fate.ARRIVED : Fate.MISSED);
    if (!complete) {
      incompleteUntil = Long.MAX_VALUE;
    }
    advance();
  }

  /** The worker is told of its missed slices, and adds them to its next push. */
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

  /** The numbers of parts that one worker uses divide each other, as halves and quarters do. */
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

  /** The rounds that are held back now will not arrive. */
  void lose() {
    lost |= !isEmpty();
  }

  /** The worker abandons an overlapped round, and with it what its trainer has kept. */
  void overlapAbandoned() {
    lost |= restInTrainer && !isEmpty();
  }

  /** Says whether the worker's next round may be its last, so that its push must be whole. */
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

  /** The number of steps that are held back. */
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

  /** Gives up on all rounds, and returns them. */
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

  /** Begins to count the pushes of another incarnation. */
  void restart() {
    withdraw();
    losses = 0;
    begins(false);
  }

  /** Null if there is nothing to keep. */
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
