package org.estafette.training.feature.stages;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleBiFunction;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.EightBits;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.LayerPlacement.Share;
import org.estafette.training.feature.stages.StagesSection.Activations;

/** Chooses the format in which activations cross each boundary of a chain. */
public final class Boundaries {
  /** A link is slow if float32 would keep it busy for this share of the time. */
  private static final double SLOW = 0.5;

  private static final double SAVING = Float.BYTES * 1024.0 / EightBits.bytes(1024);

  private Boundaries() {}

  /**
   * The stages of a placed chain, for its plan.
   *
   * @param tokenBytes that cross a boundary for one token in one direction; with {@code AUTO} in 8
   *     bits
   * @param links gives the bytes per second between two hosts
   */
  public static List<ChainPlan.Member> members(
      Chain chain,
      Activations wanted,
      double tokenBytes,
      ToDoubleBiFunction<Integer, Integer> links) {
    List<Share> shares = chain.shares();
    // Of any two neighbours in a longer chain, one sends both ways over the same line.
    double bytes = tokenBytes * SAVING * (shares.size() > 2 ? 2 : 1);
    List<ChainPlan.Member> members = new ArrayList<>();
    for (int s = 0; s < shares.size(); s++) {
      int host = shares.get(s).host().id();
      boolean eightBits =
          s + 1 < shares.size()
              && switch (wanted) {
                case FLOAT32 -> false;
                case EIGHT_BIT -> true;
                case AUTO ->
                    bytes / links.applyAsDouble(host, shares.get(s + 1).host().id())
                        > SLOW * chain.computeSeconds();
              };
      members.add(new ChainPlan.Member(host, shares.get(s).layers(), eightBits));
    }
    return members;
  }
}
