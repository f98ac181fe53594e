package org.estafette.training.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;

/**
 * The first message from a training process.
 *
 * @param tensors what it can exchange, in its own order
 * @param interactive whether a user drives the steps, so that they never time out
 * @param stacks number of the signal that makes it dump its stack traces; 0 for none
 * @param config JSON for the {@code config.json} next to the saved model; empty for none
 * @param files whether it has files to save with the model
 * @param wantsModel whether it wants the run's model after its loop
 */
record JoinRequest(
    List<Tensor> tensors,
    boolean interactive,
    int stacks,
    String config,
    boolean files,
    boolean wantsModel) {
  private static final int VERSION = 1;
  private static final int DIFFERENCES_SHOWN = 5;
  private static final String IF_UNTRAINED =
      ". If these are buffers or frozen parameters, join with the same buffers= and frozen= as the"
          + " run's first process";

  /** The offset of a tensor that the run does not have. */
  static final long ABSENT = -1;

  /** How much a process needs a tensor to take part. Each has its own list in the message. */
  enum Need {
    /** A run without it refuses the process. */
    REQUIRED("tensors"),
    /** A new run gets it, but an existing one may lack it. */
    OPTIONAL("optional"),
    /** It takes part only in a run that has it already. */
    SPARE("spare");

    private final String field;

    Need(String field) {
      this.field = field;
    }
  }

  /** A tensor that the process can exchange. */
  record Tensor(String name, List<Integer> shape, Need need) {}

  /** Throws an {@link IllegalArgumentException} if the message violates the protocol. */
  static JoinRequest read(JsonNode message) {
    Require.argument(
        message.path("join").asInt() == VERSION,
        "speaks version %s of the protocol (expected %s; is its client from this release?)",
        message.path("join"),
        VERSION);
    List<Tensor> tensors = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (Need need : Need.values()) {
      for (JsonNode tensor : message.path(need.field)) {
        String name = tensor.path(0).asText();
        boolean isNew = !name.isEmpty() && names.add(name);
        Require.argument(isNew, "has a tensor %s (expected each name once, not empty)", tensor);
        tensors.add(new Tensor(name, shape(tensor), need));
      }
    }
    Require.argument(
        tensors.stream().anyMatch(tensor -> tensor.need() == Need.REQUIRED),
        "trains no tensors (expected parameters that need gradients)");
    JsonNode config = message.path("config");
    return new JoinRequest(
        tensors,
        message.path("interactive").asBoolean(),
        Math.clamp(message.path("stacks").asInt(), 0, 64),
        config.isObject() ? config.toPrettyString() : "",
        message.path("files").asBoolean(),
        message.path("final").asBoolean());
  }

  private static List<Integer> shape(JsonNode tensor) {
    List<Integer> shape = new ArrayList<>();
    long size = 1;
    for (JsonNode n : tensor.path(1)) {
      boolean isSize = n.canConvertToInt() && n.intValue() >= 1;
      Require.argument(
          isSize, "has a tensor %s (expected a name and a list of sizes >= 1)", tensor);
      shape.add(n.intValue());
      size = Math.multiplyExact(size, n.intValue());
    }
    return shape;
  }

  /**
   * The layout of a new run, in the order of the process.
   *
   * @param hasValues whether the run has initial values for an optional tensor of that name
   */
  Layout layout(Predicate<String> hasValues) {
    Layout.Builder layout = Layout.builder();
    for (Tensor t : tensors) {
      if (t.need() == Need.REQUIRED || (t.need() == Need.OPTIONAL && hasValues.test(t.name()))) {
        layout.add(t.name(), t.shape().stream().mapToInt(Integer::intValue).toArray());
      }
    }
    return layout.build();
  }

  /**
   * Where each tensor begins in a vector of the run, or {@link #ABSENT}.
   *
   * @param saved maps names of the layout to those in checkpoints; the process may use either
   * @throws IllegalArgumentException if the run has other tensors; names the differences
   */
  long[] offsets(Layout layout, UnaryOperator<String> saved) {
    Map<String, TensorSpec> wanted = new HashMap<>();
    Map<String, TensorSpec> unwrapped = new HashMap<>();
    for (TensorSpec spec : layout.tensors()) {
      wanted.put(spec.name(), spec);
      wanted.put(saved.apply(spec.name()), spec);
      unwrapped.putIfAbsent(withoutWrappers(spec.name()), spec);
    }
    List<String> differences = new ArrayList<>();
    Set<String> matched = new HashSet<>();
    long[] offsets = new long[tensors.size()];
    for (int i = 0; i < offsets.length; i++) {
      Tensor own = tensors.get(i);
      TensorSpec spec = wanted.getOrDefault(own.name(), unwrapped.get(own.name()));
      if (spec == null || !matched.add(spec.name())) {
        offsets[i] = ABSENT;
        if (own.need() == Need.REQUIRED) {
          differences.add(own.name() + " " + own.shape() + " is not in the run's model");
        }
      } else {
        offsets[i] = spec.offset();
        if (!spec.shape().equals(own.shape())) {
          differences.add(
              own.name() + " has shape " + own.shape() + " (expected " + spec.shape() + ")");
        }
      }
    }
    boolean onlyLacksSome = differences.isEmpty();
    for (TensorSpec spec : layout.tensors()) {
      if (!matched.contains(spec.name())) {
        differences.add(
            saved.apply(spec.name()) + " " + spec.shape() + " of the run's model is missing");
      }
    }
    if (!differences.isEmpty()) {
      int more = differences.size() - DIFFERENCES_SHOWN;
      throw new IllegalArgumentException(
          "trains a different model from the run's: "
              + String.join("; ", differences.subList(0, differences.size() - Math.max(0, more)))
              + (more > 0 ? "; and " + more + " more" : "")
              + (onlyLacksSome ? IF_UNTRAINED : ""));
    }
    return offsets;
  }

  /** Stored names may have what DistributedDataParallel and checkpoint_wrapper add. */
  private static String withoutWrappers(String name) {
    return name.replaceFirst("^module\\.", "").replace("_checkpoint_wrapped_module.", "");
  }
}
