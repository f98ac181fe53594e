package org.estafette.bench.finetune;

import static org.estafette.bench.finetune.Goal.atLeast;
import static org.estafette.bench.finetune.Goal.atMost;
import static org.estafette.bench.finetune.Results.ESTIMATE;
import static org.estafette.bench.finetune.Results.LOSS;
import static org.estafette.bench.finetune.Results.OWN_LOSS;
import static org.estafette.bench.finetune.Results.PARAMETERS;
import static org.estafette.bench.finetune.Results.PEAK;
import static org.estafette.bench.finetune.Results.RATE;
import static org.estafette.bench.finetune.Results.SECONDS;
import static org.estafette.bench.finetune.Results.SGEMM;
import static org.estafette.bench.finetune.Results.VALIDATING;

import java.util.ArrayList;
import java.util.List;

/** What the rows should show. A peer is compared in its fastest mode, with that mode's memory. */
final class Goals {
  /** With a frozen base: two for the forward pass, and two for the gradient of the inputs. */
  private static final int OPERATIONS_PER_PARAMETER = 4;

  private final Results results;

  Goals(Results results) {
    this.results = results;
  }

  List<Goal> all() {
    List<Goal> goals = new ArrayList<>();
    for (String row : List.of("lora", "all")) {
      goals.add(
          atLeast(
              row + ": speed on all cores against one",
              results.ratio(RATE, row, row + "-one-core"),
              1.85));
    }
    goals.addAll(steps("lora", results.fastest("peft"), 1.45, 0.6));
    goals.addAll(steps("all", results.fastest("transformers"), 1.3, 1.1));
    if (results.with(RATE).stream().anyMatch(row -> row.matches("(lora|all)-float32"))) {
      goals.addAll(steps("lora-float32", inFloat32("peft"), 1.45, 0.6));
      goals.addAll(steps("all-float32", inFloat32("transformers"), 1.3, 1.1));
    }
    goals.addAll(coordinator());
    goals.addAll(largeModel("qwen3-4b"));
    goals.addAll(largeModel("qwen3-4b-recompute"));
    goals.add(
        atMost(
            "chats: loss on q8_0 against bfloat16",
            results.ratio(OWN_LOSS, "chats-q8_0", "chats"),
            1.01));
    goals.add(
        atMost(
            "chats: loss on q4_0 against bfloat16",
            results.ratio(OWN_LOSS, "chats-q4_0", "chats"),
            1.03));
    goals.add(
        atLeast(
            "generate: speed against llama.cpp",
            results.ratio(RATE, "generate", "llama.cpp"),
            0.9));
    goals.addAll(chats(results.fastest("trl")));
    for (String row : results.with(ESTIMATE)) {
      double share = results.get(row, ESTIMATE) / results.get(row, PEAK);
      goals.add(new Goal(row + ": estimate against peak", share, 1, 1.1));
    }
    return goals;
  }

  private String inFloat32(String peer) {
    return results.fastest(peer, StepRows.FLOAT32_MODES::contains);
  }

  private List<Goal> steps(String row, String peer, double speed, double memory) {
    return List.of(
        atLeast(row + ": speed against " + peer, results.ratio(RATE, row, peer), speed),
        atMost(row + ": memory against " + peer, results.ratio(PEAK, row, peer), memory));
  }

  private List<Goal> coordinator() {
    double peak = results.get("coordinator", PEAK);
    double jvm = results.get("coordinator-jvm", PEAK);
    double parameters = results.get("coordinator", PARAMETERS);
    return List.of(
        atMost(
            "coordinator: bytes a parameter, without the JVM's share",
            (peak - jvm) / parameters,
            20),
        atMost("coordinator: bytes a parameter, with it", peak / parameters, 20));
  }

  private List<Goal> largeModel(String row) {
    double flops = OPERATIONS_PER_PARAMETER * results.get(row, PARAMETERS) * results.get(row, RATE);
    return List.of(
        atMost(row + ": peak in GB", results.get(row, PEAK) / 1e9, 4.5),
        atLeast(row + ": share of the sgemm rate", flops / results.get(row, SGEMM), 0.65));
  }

  private List<Goal> chats(String trl) {
    return List.of(
        atMost("chats: time against " + trl, results.ratio(SECONDS, "chats", trl), 0.5),
        atMost("chats: memory against " + trl, results.ratio(PEAK, "chats", trl), 0.5),
        atMost("chats: loss against " + trl, results.ratio(LOSS, "chats", trl), 1),
        atMost(
            "chats: loss of two workers against one",
            results.ratio(LOSS, "chats-two-workers", "chats"),
            1.05),
        atMost(
            "chats: loss of four unequal workers against one",
            results.ratio(LOSS, "chats-four-unequal", "chats"),
            1.1),
        atMost(
            "chats: share of validation and samples",
            results.get("chats", VALIDATING) / results.get("chats", SECONDS),
            0.1));
  }
}
