package org.estafette.training.run;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainPlan;

/** Chains for tests. */
public final class StageMembers {
  private StageMembers() {}

  /** Stages on the hosts 1, 2, …, whose layers end at these. */
  public static List<ChainPlan.Member> members(int... ends) {
    List<ChainPlan.Member> members = new ArrayList<>();
    for (int s = 0; s < ends.length; s++) {
      members.add(
          new ChainPlan.Member(s + 1, new LayerRange(s == 0 ? 0 : ends[s - 1], ends[s]), false));
    }
    return members;
  }
}
