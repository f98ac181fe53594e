package org.estafette.algorithm.server;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.outer.DelayedNesterov;
import org.estafette.algorithm.scheduler.LongRounds;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * The momentum of {@link DelayedNesterov} for {@link LongRounds}, with a period for each fragment.
 * Each push moves the model at once, and counts into the buffer b of its fragment. The paper renews
 * the momentum after N pushes. Here workers come and go, so a period ends when any worker pushes a
 * fragment again, and before that push is added:
 *
 * <pre>
 * m ← βm + b;  x ← x − β²/(1 + β)·m;  b ← 0
 * </pre>
 *
 * <p>If all workers push in each period, with weights that add up to ε(1 + β), this is Nesterov's
 * step x ← x − ε(g + βm) on their mean g. The part that does not depend on g comes first, so it can
 * travel in the same sums as the pushes. A late push counts into the next period.
 *
 * <p>The buffer is how far x has moved since the renewal. One vector therefore holds all that is
 * needed: the anchor x + βm, as it was at that moment.
 */
final class FragmentMomentum {
  /** The prefix of the saved anchor's name. The slots that have pushed in this period follow. */
  private static final String ANCHOR = "long-round-anchor";

  private record Fragment(int turn, int count) {}

  private static final Fragment WHOLE = new Fragment(0, 1);

  /** The slots of the workers that have pushed each fragment in its present period. */
  private final Map<Fragment, BitSet> pushed = new HashMap<>();

  private @Nullable FlatVector anchor;

  /**
   * Renews the momentum if the push begins a new period. Call this before adding the push.
   *
   * @param parameters supplies x, and is called only if x is needed
   */
  void before(PseudoGradient push, LongRounds rounds, Supplier<FlatVector> parameters) {
    if (rounds.momentum() == 0) {
      pushed.clear();
      return;
    }
    Blocks blocks = push.report().part() == null ? null : EncodedVector.blocks(push.delta());
    // A worker that cannot send fragments would end every fragment's period with each push.
    if (blocks == null && (rounds.inFragments() || push.report().part() != null)) {
      return;
    }
    if (pushed.isEmpty()) {
      begin(parameters.get());
    }
    Fragment fragment = blocks == null ? WHOLE : new Fragment(blocks.turn(), blocks.fragments());
    BitSet slots = pushed.computeIfAbsent(fragment, _ -> new BitSet());
    int slot = push.header().sender().slot();
    if (slots.get(slot)) {
      slots.clear();
      renew(blocks, parameters.get(), Objects.requireNonNull(anchor), rounds.momentum());
    }
    slots.set(slot);
  }

  private void begin(FlatVector x) {
    if (anchor == null) {
      anchor = x.precision().zeros(x.length());
    }
    anchor.copyFrom(x);
  }

  /** Renews the momentum, to anchor − x, in the given blocks; null stands for all parameters. */
  private static void renew(@Nullable Blocks blocks, FlatVector x, FlatVector anchor, double beta) {
    double step = beta * beta / (1 + beta);
    moveAway(blocks, x, step, anchor);
    moveAway(blocks, anchor, beta / (1 + step) - 1, x);
  }

  /** a ← a + factor·(a − b). Only vectors of float32 have blocks. */
  private static void moveAway(@Nullable Blocks blocks, FlatVector a, double factor, FlatVector b) {
    if (a instanceof Float32Vector moved && b instanceof Float32Vector other) {
      (blocks == null ? Blocks.of(a.length()) : blocks)
          .addDifference(moved, moved, factor, moved, other);
    } else {
      a.scale(1 + factor);
      a.axpy(-factor, b);
    }
  }

  static boolean owns(String name) {
    return name.startsWith(ANCHOR);
  }

  /** Saves the whole model's anchor. Fragments imply overlap, with which no simulation resumes. */
  void addTo(Map<String, FlatVector> vectors) {
    BitSet slots = pushed.get(WHOLE);
    if (anchor != null && slots != null) {
      vectors.put(
          ANCHOR + slots.stream().mapToObj(slot -> "@" + slot).collect(Collectors.joining()),
          anchor);
    }
  }

  /** Restores the saved anchor; without one, the momentum starts from zero. */
  void restore(Map<String, FlatVector> vectors) {
    pushed.clear();
    vectors.forEach((name, saved) -> {
      if (owns(name)) {
        begin(saved);
        BitSet slots = new BitSet();
        Stream.of(name.split("@")).skip(1).mapToInt(Integer::parseInt).forEach(slots::set);
        pushed.put(WHOLE, slots);
      }
    });
  }
}
