package org.estafette.training.process;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.estafette.device.Devices;
import org.estafette.training.config.Processors;

/**
 * The cores and GPUs that a node's training processes get.
 *
 * @param workers of this node
 * @param threads of each process
 * @param devices {@code estafette.device}; its GPUs are assigned in turn, one to a process
 */
public record ProcessShare(int workers, int threads, String devices) {
  private static final Pattern GPU = Pattern.compile("cuda:(\\d+)");
  private static final String THREADS = "OMP_NUM_THREADS";
  private static final String VISIBLE = "CUDA_VISIBLE_DEVICES";

  /** The share of that many workers on this machine. */
  public static ProcessShare of(Processors config, int workers) {
    int processors = Runtime.getRuntime().availableProcessors();
    return new ProcessShare(workers, config.threadsOfEach(workers, processors), config.names());
  }

  /**
   * The variables that tell a process its share.
   *
   * @param index of its worker on this machine, where each may have a node of its own
   * @param inherited the variables that it gets anyway
   */
  Map<String, String> environment(int index, Map<String, String> inherited) {
    Map<String, String> own = new LinkedHashMap<>();
    if (!inherited.containsKey(THREADS)) {
      own.put(THREADS, Integer.toString(threads));
    }
    List<String> gpus = gpus(inherited.getOrDefault(VISIBLE, ""));
    if (!gpus.isEmpty()) {
      own.put(VISIBLE, gpus.get(index % gpus.size()));
    }
    return own;
  }

  private List<String> gpus(String visible) {
    if (devices.contains("cuda:*") && !visible.isBlank()) {
      return List.of(visible.strip().split("\\s*,\\s*"));
    }
    try {
      String named = String.join(",", Devices.named(devices));
      return GPU.matcher(named).results().map(m -> m.group(1)).toList();
    } catch (IllegalArgumentException e) {
      return List.of(); // The process may find GPUs of another make, or says itself that none is.
    }
  }
}
