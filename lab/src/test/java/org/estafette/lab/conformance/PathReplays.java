package org.estafette.lab.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.estafette.algorithm.outer.OuterRule;
import org.estafette.algorithm.outer.Rules;
import org.estafette.algorithm.path.PathShape;
import org.estafette.testing.PathRig;

/**
 * The outer step of DiPaCo, through a synchronous server. A path is named by one digit per level,
 * and a module by the letter of its level and its number. Each module is a single parameter.
 */
final class PathReplays {
  /** Shard sizes are whole numbers. */
  private static final double TOKENS = 1e12;

  private PathReplays() {}

  static List<Check> outerStep(Trace t) {
    JsonNode in = t.inputs();
    PathShape shape = shape(in.get("local_after"));
    double start = in.get("theta").asDouble();
    ToDoubleBiFunction<Integer, Integer> deltas =
        (path, level) -> start - in.get("local_after").get(name(shape, path)).get(level).asDouble();
    OuterRule plain = new Rules.Sgd(1);
    OuterRule nesterov =
        new Rules.Nesterov(in.path("lr").asDouble(0.7), in.path("beta").asDouble(0.9));
    double[] mean = step(in, shape, plain, false, deltas);
    double[] rescaled = step(in, shape, plain, true, deltas);
    double[] after = step(in, shape, nesterov, true, deltas);
    Compare c = t.compare();
    c.number("modules", t.outputs().size(), shape.modules());
    for (int module = 0; module < shape.modules(); module++) {
      String name = (char) ('A' + shape.level(module)) + shape.name(module).replaceFirst(".*-", "");
      JsonNode expected = t.outputs().path(name);
      c.number(name + " outer gradient", expected.path("outer_grad"), start - mean[module]);
      c.number(name + " rescaled", expected.path("rescaled"), start - rescaled[module]);
      c.number(name + " theta", expected.path("theta"), after[module]);
      for (int i = 0; i < expected.path("paths").size(); i++) {
        String only = expected.get("paths").get(i).toString().replaceAll("\\D", "");
        // A path's weight is what its module moves by if only that path pushes a 1.
        double[] moved =
            step(in, shape, plain, false, (path, _) -> name(shape, path).equals(only) ? 1 : 0);
        c.number(
            name + " weight of " + only, expected.get("weights").get(i), start - moved[module]);
      }
    }
    return List.of(c.done());
  }

  private static PathShape shape(JsonNode paths) {
    List<Integer> choices = new ArrayList<>();
    paths
        .fieldNames()
        .forEachRemaining(name -> {
          for (int level = 0; level < name.length(); level++) {
            if (level == choices.size()) {
              choices.add(0);
            }
            choices.set(level, Math.max(choices.get(level), name.charAt(level) - '0' + 1));
          }
        });
    return new PathShape(choices);
  }

  private static String name(PathShape shape, int path) {
    return IntStream.range(0, shape.levels())
        .mapToObj(level -> String.valueOf(shape.choice(path, level)))
        .collect(Collectors.joining());
  }

  /** The modules after one round in which each path has a worker. */
  private static double[] step(
      JsonNode in,
      PathShape shape,
      OuterRule rule,
      boolean rescaled,
      ToDoubleBiFunction<Integer, Integer> deltas) {
    List<Long> sizes =
        IntStream.range(0, shape.paths())
            .mapToObj(path ->
                Math.round(TOKENS * in.get("shard_weight").get(name(shape, path)).asDouble()))
            .toList();
    PathRig.Setup setup = new PathRig.Setup(shape, sizes);
    setup.rule = rule;
    setup.rescaled = rescaled;
    setup.initial = in.get("theta").asDouble();
    try (PathRig rig = setup.synchronous(shape.paths())) {
      for (int slot = 0; slot < shape.paths(); slot++) {
        int path = rig.path(slot);
        rig.push(
            slot,
            IntStream.range(0, shape.levels())
                .mapToDouble(level -> deltas.applyAsDouble(path, level))
                .toArray());
      }
      return rig.modules();
    }
  }
}
