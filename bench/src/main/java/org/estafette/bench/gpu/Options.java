package org.estafette.bench.gpu;

import java.util.LinkedHashMap;
import java.util.Map;

/** The check's options. */
record Options(
    String device,
    String only,
    int batch,
    int rounds,
    int steps,
    int localSteps,
    long seed,
    String json,
    String kernels,
    boolean small) {
  /**
   * Reads the command line.
   *
   * @throws IllegalArgumentException if an option is unknown
   */
  static Options of(String... args) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("--device", "cuda:0");
    values.put("--only", "all");
    values.put("--batch", "16");
    values.put("--rounds", "5");
    values.put("--steps", "20");
    values.put("--local-steps", "50");
    values.put("--seed", "1");
    values.put("--json", "");
    values.put("--kernels", "");
    boolean small = false;
    for (int i = 0; i < args.length; i++) {
      String option = args[i];
      if (option.equals("--small")) {
        small = true;
      } else if (i + 1 == args.length || values.replace(option, args[++i]) == null) {
        throw new IllegalArgumentException(
            option + " (expected --small or one of " + values.keySet() + " with a value)");
      }
    }
    return new Options(
        values.get("--device"),
        values.get("--only"),
        Integer.parseInt(values.get("--batch")),
        Integer.parseInt(values.get("--rounds")),
        Integer.parseInt(values.get("--steps")),
        Integer.parseInt(values.get("--local-steps")),
        Long.parseLong(values.get("--seed")),
        values.get("--json"),
        values.get("--kernels"),
        small);
  }

  boolean wants(String part) {
    return only.equals("all") || only.equals(part);
  }
}
