package org.estafette.actor.stage;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.algorithm.stage.chain.LayerPlacement.Share;
import org.estafette.cache.Sizes;
import org.estafette.notice.Texts;
import org.estafette.training.feature.stages.StagesSection;

/** Tells users who has which layers, and why. */
final class ChainLines {
  private ChainLines() {}

  static List<String> of(RunningChain chain, StagesSection wanted, LinkTable links) {
    int stages = chain.plan.size();
    List<String> lines = new ArrayList<>();
    lines.add(
        chain.key()
            + " has "
            + (stages == 1 ? "1 stage" : stages + " stages")
            + (wanted.automatic() ? ", the fewest that fit" : "")
            + (wanted.fixed() && stages != wanted.count() ? " instead of " + wanted.count() : "")
            + (stages == 1 ? "" : ", " + division(chain, wanted)));
    for (int s = 0; s < stages; s++) {
      lines.add(stage(chain, s) + link(chain, s, links));
    }
    return lines;
  }

  private static String division(RunningChain chain, StagesSection wanted) {
    List<Share> shares = chain.placed.shares();
    if (wanted.layers().size() == shares.size()) {
      return "divided as stages.layers says";
    }
    boolean memory = shares.stream().anyMatch(share -> share.full() || share.recompute());
    String limit =
        chain.placed.linkSeconds() > chain.placed.computeSeconds()
            ? "; a link is slower than the stages"
            : "";
    return (memory ? "divided by memory and speed" : "divided by speed") + limit;
  }

  private static String stage(RunningChain chain, int stage) {
    List<Share> shares = chain.placed.shares();
    Share share = shares.get(stage);
    double speeds = shares.stream().mapToDouble(s -> s.host().speed()).sum();
    return Texts.format(
        "%d: %s%s on %s: %.0f %% of the speed, %s of its %s%s%s",
        stage,
        share.layers(),
        stage == shares.size() - 1 ? " and the output" : "",
        chain.members.get(stage).name(),
        100 * share.host().speed() / speeds,
        Sizes.bytes(share.memory()),
        Sizes.bytes(share.host().memory()),
        share.full() ? ", full" : "",
        share.recompute() ? ", recomputes" : "");
  }

  private static String link(RunningChain chain, int stage, LinkTable links) {
    if (stage == chain.plan.size() - 1) {
      return "";
    }
    double speed = links.between(chain.plan.host(stage), chain.plan.host(stage + 1));
    return "; sends "
        + (chain.plan.stages().get(stage).eightBits() ? "8 bits" : "float32")
        + (speed >= LinkTable.UNLIMITED ? "" : " at " + Sizes.bytes((long) speed) + "/s");
  }

  static NodeFacts facts(RunningChain chain) {
    int stages = chain.plan.size();
    return new NodeFacts(
        chain.members.stream()
            .map(host -> host.info.facts().host())
            .distinct()
            .collect(Collectors.joining(" + ")),
        stages == 1 ? "1 stage" : stages + " stages",
        chain.members.stream()
            .map(host -> host.info.facts().route().replaceFirst(",.*", ""))
            .distinct()
            .collect(Collectors.joining(", ")),
        false);
  }
}
