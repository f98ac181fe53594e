package org.estafette.training.process;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.estafette.device.Devices;
import org.estafette.training.config.section.Processors;

/**
 * The cores and GPUs that a node's training processes get.
 *
 * @param workers of this node
 * @param threads of each process
 * @param devices {@code estafette.device}; its GPUs are assigned in turn, one to a process
 */
public record ProcessShare(int workers, int threads, String devices) {
  private static final Pattern GPU = Pattern.compile("(cuda|xpu):(\\d{1,9}|\\*)");
  private static final String THREADS = "OMP_NUM_THREADS";

  /**
   * The share of that many workers on this machine.
   *
   * @throws org.estafette.training.config.setting.ConfigException if it names a GPU that is hidden
   */
  public static ProcessShare of(Processors config, int workers) {
    int processors = Runtime.getRuntime().availableProcessors();
    ProcessShare share =
        new ProcessShare(workers, config.threadsOfEach(workers, processors), config.names());
    var _ = gpus(share.devices(), System.getenv());
    return share;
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
    List<Map<String, String>> gpus = gpus(devices, inherited);
    if (!gpus.isEmpty()) {
      own.putAll(gpus.get(index % gpus.size()));
    }
    return own;
  }

  /**
   * The same for a process that starts several ranks. It gets all of its worker's GPUs, and its
   * ranks divide the threads.
   */
  Map<String, String> islandEnvironment(int index, Map<String, String> inherited) {
    Map<String, String> own = new LinkedHashMap<>();
    List<Map<String, String>> gpus = gpus(ofIslands(inherited), inherited);
    int each = gpus.isEmpty() ? 0 : Math.max(1, gpus.size() / workers);
    for (int i = 0; i < each; i++) {
      gpus.get((index * each + i) % gpus.size())
          .forEach((variable, card) -> own.merge(variable, card, ProcessShare::both));
    }
    if (!inherited.containsKey(THREADS)) {
      own.put(THREADS, Integer.toString(threads));
      own.put("ESTAFETTE_THREADS", Integer.toString(threads));
    }
    return own;
  }

  /** Each island counts its cards from 0, so several that saw all would crowd onto the first. */
  private String ofIslands(Map<String, String> inherited) {
    if (workers == 1 || !devices.strip().equals("auto")) {
      return devices;
    }
    return gpus("cuda:*", inherited).isEmpty() ? "xpu:*" : "cuda:*";
  }

  /** Intel's selector names its backend only once. */
  private static String both(String cards, String next) {
    return cards + "," + next.substring(next.indexOf(':') + 1);
  }

  /** For each GPU that is named, the variables that select it. */
  private static List<Map<String, String>> gpus(String devices, Map<String, String> inherited) {
    List<Map<String, String>> all = new ArrayList<>();
    for (MatchResult name : GPU.matcher(devices).results().toList()) {
      VisibleGpus visible = new VisibleGpus(name.group(1), inherited);
      IntStream indices =
          name.group(2).equals("*")
              ? IntStream.range(0, visible.count().orElseGet(() -> found(name.group())))
              : IntStream.of(Integer.parseInt(name.group(2)));
      indices.mapToObj(visible::only).forEach(all::add);
    }
    return all;
  }

  private static int found(String wildcard) {
    try {
      return Devices.named(wildcard).size();
    } catch (IllegalArgumentException e) {
      return 0; // The process may find GPUs of another make, or says itself that none is.
    }
  }
}
