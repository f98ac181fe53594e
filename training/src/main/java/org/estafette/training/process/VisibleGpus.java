package org.estafette.training.process;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.training.config.setting.ConfigException;

/**
 * The GPUs of one kind that a user or a scheduler has left to this process. The number in a name
 * such as {@code cuda:1} counts only these, as it does in PyTorch.
 *
 * @param kind {@code cuda}, which includes AMD's cards, or {@code xpu}
 */
record VisibleGpus(String kind, Map<String, String> environment) {
  private static final String CUDA = "CUDA_VISIBLE_DEVICES";
  private static final String HIP = "HIP_VISIBLE_DEVICES";
  private static final String ROCR = "ROCR_VISIBLE_DEVICES";
  private static final String MASK = "ZE_AFFINITY_MASK";
  private static final String SELECTOR = "ONEAPI_DEVICE_SELECTOR";

  /** Empty if no variable lists them. */
  Optional<Integer> count() {
    return limit().map(variable -> cards(variable).size());
  }

  /** The variables with which a child sees only that GPU. A missing GPU is refused. */
  Map<String, String> only(int index) {
    if (count().filter(count -> index >= count).isPresent()) {
      throw notVisible(index, limit().orElseThrow());
    }
    Map<String, String> own = new HashMap<>();
    lists().forEach(variable -> own.put(variable, cards(variable).get(index)));
    if (kind.equals("cuda")) {
      own.putIfAbsent(CUDA, own.getOrDefault(HIP, Integer.toString(index)));
    } else if (own.isEmpty() && !selectsByNumber()) {
      own.put(MASK, Integer.toString(index));
    }
    return own;
  }

  /** ROCR's list is never narrowed, because those of HIP and CUDA count within it. */
  private Optional<String> limit() {
    return lists().stream()
        .min(Comparator.comparingInt(variable -> cards(variable).size()))
        .or(() -> Optional.of(ROCR).filter(variable -> kind.equals("cuda") && isSet(variable)));
  }

  /** The variables to narrow. */
  private List<String> lists() {
    if (kind.equals("cuda")) {
      return Stream.of(CUDA, HIP).filter(this::isSet).toList();
    }
    if (selectsByNumber()) {
      // The selector counts within the mask. One with several terms stays as it is.
      return value(SELECTOR).matches("[\\w*]+:[\\d.,]+") ? List.of(SELECTOR) : List.of();
    }
    return isSet(MASK) ? List.of(MASK) : List.of();
  }

  private boolean selectsByNumber() {
    return value(SELECTOR).matches(".*\\d.*");
  }

  /** An empty list of CUDA hides all cards. One of another make must not hide NVIDIA's. */
  private boolean isSet(String variable) {
    return variable.equals(CUDA) ? environment.containsKey(CUDA) : !value(variable).isEmpty();
  }

  private String value(String variable) {
    return environment.getOrDefault(variable, "").strip();
  }

  /** Numbers, UUIDs or MIG names. Drivers ignore all from the first other entry on, such as -1. */
  private List<String> cards(String variable) {
    String value = value(variable);
    String backend = value.substring(0, value.indexOf(':') + 1);
    return Stream.of(value.substring(backend.length()).split("\\s*,\\s*"))
        .takeWhile(card -> card.matches("[\\d.]+|(GPU|MIG)-.+"))
        .map(card -> backend + card)
        .toList();
  }

  private ConfigException notVisible(int index, String variable) {
    int count = cards(variable).size();
    return ConfigException.formatted(
        "the device %s:%d is not among the GPUs of %s=%s (expected %s); change --device or that"
            + " variable",
        kind,
        index,
        variable,
        value(variable),
        count == 0
            ? "cpu, since none is visible"
            : "at most " + kind + ":" + (count - 1) + ", since they are counted from 0");
  }
}
