package org.estafette.bench.engine;

import java.util.ArrayList;
import java.util.List;

/** Has a call of the launcher compute with one of the engines. */
public final class Engines {
  private Engines() {}

  /**
   * The command with that engine, on the CPU even if the machine has a GPU.
   *
   * @param engine "java" or "torch"
   * @param python that runs the PyTorch engine
   */
  public static List<String> with(String engine, String python, List<String> command) {
    List<String> all = new ArrayList<>(List.of("env", "ESTAFETTE_PYTHON=" + python));
    all.addAll(command);
    all.addAll(List.of("--engine", engine, "--device", "cpu"));
    return all;
  }
}
