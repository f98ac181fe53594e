package org.estafette.training.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Upgrades the state of a simulation that 0.8.0 or an earlier release has saved. This happens
 * whenever it is read, because the files of a checkpoint have checksums.
 */
public final class EarlierSimulations {
  /** These figures of a schedule now follow from the others. */
  private static final List<String> DERIVED = List.of("outstanding", "rate", "othersRate");

  private EarlierSimulations() {}

  /** Changes the state in place, and leaves one of today as it is. */
  public static void upgrade(JsonNode state) {
    if (state.at("/schedule/steps") instanceof ObjectNode steps) {
      steps.remove(DERIVED);
    }
    state.at("/schedule/workers").forEach(worker -> ((ObjectNode) worker).remove(DERIVED));
    state.findParents("shardStep").forEach(order -> upgradeOrder((ObjectNode) order));
    state.findParents("codecs").forEach(pull -> upgradePull((ObjectNode) pull));
    state.findValues("format").forEach(EarlierSimulations::upgradeBits);
    state.at("/schedule/workers").forEach(worker -> upgradeBits(worker.at("/link/choice/plan")));
    if (state.at("/schedule/plan") instanceof ObjectNode plan && !plan.has("fragments")) {
      plan.put("fragments", 1);
    }
    dropMomentum(state);
  }

  /** A wish or a plan had only bits for each parameter, and fewer than one meant a quarter. */
  private static void upgradeBits(JsonNode any) {
    if (any instanceof ObjectNode owner && owner.has("bits")) {
      double bits = owner.remove("bits").asDouble();
      if (bits > 0) {
        owner
            .putObject("level")
            .put("bits", (int) Math.ceil(bits))
            .put("fragments", bits < 1 ? 4 : 1);
      }
    }
  }

  /** The former momentum of long rounds fits no present rule. A few rounds build up a new one. */
  private static void dropMomentum(JsonNode state) {
    if (state.at("/schedule/weights") instanceof ObjectNode weights) {
      weights.remove("turn");
    }
    if (state.at("/server/vectors") instanceof ObjectNode vectors) {
      vectors.remove(List.of("long-round-momentum", "long-round-start"));
    }
  }

  /** An order called the phase of its round a stage. */
  private static void upgradeOrder(ObjectNode order) {
    if (order.has("stage")) {
      order.set("phase", order.remove("stage"));
    }
  }

  /** A pull that was on its way listed all that its worker offered among the names of codecs. */
  private static void upgradePull(ObjectNode pull) {
    List<String> codecs = pull.remove("codecs").valueStream().map(JsonNode::asText).toList();
    if (codecs.isEmpty()) {
      return;
    }
    ObjectNode offer =
        pull.putObject("offer")
            .put("adapts", codecs.contains("link:any-bits"))
            .put("mayOverlap", !codecs.contains("link:no-overlap"))
            .put("readsSeries", codecs.contains("series/1"))
            .put("direct", codecs.contains("direct/1"));
    String seed = "initial:";
    codecs.stream()
        .filter(codec -> codec.startsWith(seed))
        .forEach(codec ->
            offer
                .putObject("initial")
                .put("ofSeed", true)
                .put("digest", codec.substring(seed.length())));
  }
}
