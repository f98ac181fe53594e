package org.estafette.format.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a text model of any family, found by the names and shapes of the stored tensors.
 * {@code acceptance/test_families.py} holds these rules against every family of transformers.
 */
final class TextBlocks {
  /** Parts of a model that do not read text, or that predict further tokens. */
  private static final Pattern ASIDE =
      Pattern.compile("vis(ion|ual)|(^|\\.)vit\\.|image|audio|speech|talker|qformer|sam_model|mtp");

  /** A list of blocks, the number of one, and a tensor in it. */
  private static final Pattern NUMBERED = Pattern.compile("(.+?)\\.(\\d{1,6})\\.(.+)");

  private static final Pattern EXPERT = Pattern.compile("(^|\\.)experts\\.");
  private static final Pattern ROUTER =
      Pattern.compile("(^|\\.)(gate|wg|shared_expert_gate|\\w*router)\\.");

  /**
   * Tables, and linear layers on which an adapter would do nothing: Mamba reads the weights of two
   * without calling them, and no gradient reaches the indexer of sparse attention.
   */
  private static final Pattern UNADAPTABLE =
      Pattern.compile("embed|conv1d|altup\\.|indexer\\.|dt_proj\\.|(mixer|mamba)\\.out_proj\\.");

  private static final Pattern KEYS_AND_VALUES = Pattern.compile("self_attn\\.[kv]_proj\\.weight");

  private final String stored;
  private final String modules;
  private final Map<String, String> renamed;
  private final int count;

  /** From this block on, keys and values are those of earlier ones, though files may have more. */
  private final int firstSharing;

  /**
   * @param whole config.json
   * @param text its section on the text model
   * @throws IllegalArgumentException if there are no blocks
   */
  TextBlocks(ConfigJson whole, ConfigJson text, Map<String, List<Integer>> shapes) {
    this.stored = largestList(shapes);
    int last = 0;
    for (String name : shapes.keySet()) {
      Matcher tensor = match(name);
      last = tensor == null ? last : Math.max(last, Integer.parseInt(tensor.group(2)));
    }
    // Blocks that predict further tokens may follow the model's own.
    boolean further = text.isSet("num_nextn_predict_layers") || text.isSet("num_mtp_layers");
    this.count =
        further ? Math.min(last + 1, text.positiveInt("num_hidden_layers", last + 1)) : last + 1;
    this.firstSharing = count - (int) text.number("num_kv_shared_layers", 0);
    List<String> classes = whole.strings("architectures");
    Optional<TransformersType> type =
        TransformersType.of(whole)
            .filter(t -> !t.blocks().isEmpty())
            .filter(t -> classes.isEmpty() || classes.contains(t.architecture()));
    this.modules =
        type.map(TransformersType::blocks)
            .orElse(stored.replaceFirst("^language_model\\.(model\\.)?", TextModel.MODULES));
    this.renamed = type.map(TransformersType::renamed).orElse(Map.of());
  }

  private static String largestList(Map<String, List<Integer>> shapes) {
    Map<String, Double> weights = new LinkedHashMap<>();
    shapes.forEach((name, shape) -> {
      Matcher tensor = NUMBERED.matcher(name);
      if (shape.size() == 2 && tensor.matches() && !isAside(tensor.group(1) + ".")) {
        weights.merge(tensor.group(1), (double) shape.get(0) * shape.get(1), Double::sum);
      }
    });
    return weights.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "its weights have no blocks (expected names such as model.layers.0.mlp.up_proj)"))
        .getKey();
  }

  /** Whether a tensor belongs to another modality, or predicts further tokens. */
  static boolean isAside(String name) {
    return ASIDE.matcher(name).find();
  }

  private @Nullable Matcher match(String name) {
    Matcher tensor = NUMBERED.matcher(name);
    return name.startsWith(stored) && tensor.matches() && tensor.group(1).equals(stored)
        ? tensor
        : null;
  }

  int count() {
    return count;
  }

  boolean contains(String name) {
    return match(name) != null;
  }

  /** Whether a tensor is the weight of a linear layer that every token passes. */
  boolean isAdaptable(String name, List<Integer> shape) {
    Matcher tensor = match(name);
    if (tensor == null || shape.size() != 2 || !name.endsWith(".weight")) {
      return false;
    }
    int block = Integer.parseInt(tensor.group(2));
    String part = tensor.group(3);
    return block < count
        && !(block >= firstSharing && KEYS_AND_VALUES.matcher(part).matches())
        && !EXPERT.matcher(part).find()
        && !ROUTER.matcher(part).find()
        && !UNADAPTABLE.matcher(part).find()
        && !isAside(part)
        && !"".equals(renamed.get(ModuleNames.of(part)));
  }

  /** Whether a tensor is a matrix of a block, or one for each expert, but not that of a router. */
  boolean isProduct(String name, List<Integer> shape) {
    Matcher tensor = match(name);
    return tensor != null
        && (shape.size() == 2 || (shape.size() == 3 && !name.contains("conv1d")))
        && !name.endsWith("bias")
        && (name.endsWith(".weight") || EXPERT.matcher(tensor.group(3)).find())
        && !ROUTER.matcher(tensor.group(3)).find();
  }

  /** The name of a stored tensor, or of its adapter, in the model that transformers builds. */
  String moduleName(String name) {
    Matcher tensor = match(name);
    if (tensor != null) {
      return modules + "." + tensor.group(2) + "." + partName(tensor.group(3));
    }
    if (stored.equals(modules)) {
      return name;
    }
    if (("." + name).contains(".lm_head.")) {
      return name.substring(name.indexOf("lm_head."));
    }
    if (name.startsWith(parent(stored)) && !isAside(name)) {
      return parent(modules) + name.substring(parent(stored).length());
    }
    return modules.startsWith("model.") && !name.startsWith("model.") ? "model." + name : name;
  }

  private String partName(String part) {
    String module = part.replaceFirst("\\.(lora_[AB]\\.)?(weight|bias)$", "");
    String loaded = renamed.getOrDefault(module, "");
    return loaded.isEmpty() ? part : loaded + part.substring(module.length());
  }

  private static String parent(String list) {
    return list.substring(0, list.lastIndexOf('.') + 1);
  }
}
