package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.AnswerPasses;
import org.estafette.algorithm.model.Completion;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.reward.Advantages;
import org.estafette.algorithm.reward.Group;
import org.estafette.algorithm.reward.Grpo;
import org.estafette.algorithm.reward.GrpoStep;
import org.estafette.algorithm.reward.Turns;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.device.Devices;
import org.estafette.format.model.ModelFolder;
import org.estafette.memory.Layout;

/**
 * A file with the loss and gradient of one step of GRPO, replayed by the built-in engine in
 * float32.
 */
final class RewardsFile {
  private static final double TOLERANCE = 1e-4;
  private static final Device CPU = Devices.open("cpu");

  private final JsonNode root;

  RewardsFile(JsonNode root) {
    this.root = root;
  }

  static boolean fits(JsonNode root) {
    return root.has("groups") && root.has("cases") && root.has("model");
  }

  List<Check> replay(String file, List<String> skipped) {
    List<Check> checks = new ArrayList<>();
    for (JsonNode entry : root.get("cases")) {
      String name = entry.get("name").asText();
      String rule = entry.get("settings").get("rule").asText();
      String scale = entry.get("settings").path("scale_rewards").asText();
      if (!rule.equals("clip")) {
        skipped.add(file + " " + name + " rule=" + rule);
      } else if (!Set.of("group", "none").contains(scale)) {
        skipped.add(file + " " + name + " scale_rewards=" + scale);
      } else {
        try {
          checks.add(replay(entry, new Compare(name, TOLERANCE)));
        } catch (IOException | RuntimeException broken) {
          checks.add(new Check(name, Double.POSITIVE_INFINITY, TOLERANCE, broken.toString()));
        }
      }
    }
    return checks;
  }

  private Check replay(JsonNode entry, Compare compare) throws IOException {
    JsonNode settings = entry.get("settings");
    Grpo method =
        new Grpo(
            settings.get("temperature").asDouble(),
            settings.get("epsilon").asDouble(),
            settings.get("epsilon_high").asDouble(),
            settings.get("beta").asDouble());
    Advantages rule =
        settings.get("scale_rewards").asText().equals("group")
            ? Advantages.STANDARDIZED
            : Advantages.CENTRED;
    double[][] logQ = table(entry.get("log_q"));
    double[][] reference = method.beta() > 0 ? table(root.get("log_reference")) : logQ;
    List<Group> groups = groups(logQ);
    List<AnswerPasses.Answer> answers =
        groups.stream()
            .flatMap(
                g -> g.answers().stream().map(a -> new AnswerPasses.Answer(g.prompt(), a.tokens())))
            .toList();
    double[] advantages = groups.stream().map(rule::of).flatMapToDouble(Arrays::stream).toArray();
    compare.vector("advantages", entry.get("advantages"), advantages);

    // Tests run in the module's folder, and dev/conformance in the one above.
    Path models =
        Path.of(
            Files.isDirectory(Path.of("formats")) ? "." : "..",
            "formats/src/test/resources/models");
    ModelFolder folder = ModelFolder.open(models.resolve(root.get("model").asText()));
    int longest =
        answers.stream().mapToInt(a -> a.prompt().length + a.tokens().length).max().orElseThrow();
    try (Decoder model = (Decoder) folder.form().create(CPU, TextLimits.of(2, longest));
        DeviceArena x = CPU.allocate("parameters", model.layout().length());
        DeviceArena gradient = CPU.allocate("gradient", model.layout().length())) {
      CPU.upload(folder.parameters(), x.all());
      double[][] logP =
          new AnswerPasses(CPU, model, answers, method.temperature()).logProbabilities(x.all());
      for (int a = 0; a < logP.length; a++) {
        for (int t = 0; t < logP[a].length; t++) {
          String at = "[" + a + "][" + t + "]";
          double weight = method.weight(advantages[a], logP[a][t], logQ[a][t], reference[a][t]);
          compare.number(
              "error of log_p" + at, 0, logP[a][t] - entry.get("log_p").get(a).get(t).asDouble());
          compare.number(
              "error of weights" + at, 0, weight - entry.get("weights").get(a).get(t).asDouble());
        }
      }
      compare.number(
          "loss",
          entry.get("loss"),
          new GrpoStep(CPU, model, method, Turns.of(groups, rule, method))
              .lossAndGradient(reference, x.all(), gradient.all()));
      compareGradient(entry, compare, model.layout(), gradient.all());
    }
    return compare.done();
  }

  private void compareGradient(
      JsonNode entry, Compare compare, Layout layout, DeviceVector gradient) {
    compareNorm(compare, "the gradient", entry.get("gradient_norm"), gradient);
    for (int i = 0; i < root.get("tensors").size(); i++) {
      String name = root.get("tensors").get(i).asText();
      compareNorm(
          compare, name, entry.get("gradient_norms").get(i), gradient.slice(layout.get(name)));
    }
    double[] expected = Trace.numbers(entry.get("final_norm_gradient"));
    float[] actual = new float[expected.length];
    CPU.download(gradient.slice(layout.get("model.norm.weight")), actual, actual.length);
    double error = 0;
    double norm = Double.MIN_NORMAL;
    for (int i = 0; i < actual.length; i++) {
      error = Math.hypot(error, actual[i] - expected[i]);
      norm = Math.hypot(norm, expected[i]);
    }
    compare.number("relative error of final_norm_gradient", 0, error / norm);
  }

  private static void compareNorm(
      Compare compare, String name, JsonNode expected, DeviceVector actual) {
    double error = Math.sqrt(CPU.squaredNorm(actual)) - expected.asDouble();
    compare.number(
        "relative error in the norm of " + name,
        0,
        error / Math.max(expected.asDouble(), Double.MIN_NORMAL));
  }

  private List<Group> groups(double[][] logQ) {
    List<Group> groups = new ArrayList<>();
    int next = 0;
    for (JsonNode group : root.get("groups")) {
      List<Completion> answers = new ArrayList<>();
      for (JsonNode answer : group.get("answers")) {
        int[] tokens = tokens(answer);
        float[] sampled = new float[tokens.length];
        for (int t = 0; t < tokens.length; t++) {
          sampled[t] = (float) logQ[next][t];
        }
        answers.add(
            new Completion(
                tokens, sampled, tokens[tokens.length - 1] == root.get("end_token").asInt()));
        next++;
      }
      double[] rewards = new double[answers.size()];
      Arrays.setAll(rewards, i -> group.get("rewards").get(i).asDouble(Double.NaN));
      groups.add(new Group(tokens(group.get("prompt")), answers, rewards));
    }
    return groups;
  }

  private static int[] tokens(JsonNode array) {
    return Arrays.stream(Trace.longs(array)).mapToInt(Math::toIntExact).toArray();
  }

  private static double[][] table(JsonNode rows) {
    return IntStream.range(0, rows.size())
        .mapToObj(i -> Trace.numbers(rows.get(i)))
        .toArray(double[][]::new);
  }
}
