package org.estafette.format.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.algorithm.model.lora.TokenRows;
import org.estafette.format.hub.HubName;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** {@code adapter_config.json} of Python's peft: which parts of a model are adapted, and how. */
public final class AdapterConfig {
  public static final String NAME = "adapter_config.json";

  /** The prefix of all adapter tensor names in peft. */
  static final String PREFIX = "base_model.model.";

  static final String BASE = "base_model_name_or_path";

  static final String TOKENS = "trainable_token_indices";

  private static final String REVISION = "revision";
  private static final String TARGETS = "target_modules";

  /** Keys that narrow the targets. */
  private static final List<String> FILTERS =
      List.of("exclude_modules", "layers_to_transform", "layers_pattern");

  /** Other keys that are applied, or checked one by one. */
  private static final Set<String> READ =
      Set.of(
          BASE,
          REVISION,
          TARGETS,
          TOKENS,
          "peft_type",
          "task_type",
          "bias",
          "init_lora_weights",
          "r",
          "lora_alpha",
          "rank_pattern",
          "alpha_pattern",
          "use_rslora",
          "modules_to_save",
          "ensure_weight_tying");

  /**
   * Keys that do not change what a trained adapter computes, or only together with a key that is
   * refused. peft itself corrects fan_in_fan_out to suit each matrix.
   */
  private static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "auto_mapping",
          "peft_version",
          "inference_mode",
          "runtime_config",
          "lora_dropout",
          "fan_in_fan_out",
          "megatron_core",
          "qalora_group_size",
          "eva_config",
          "loftq_config",
          "corda_config");

  static final String MERGE =
      "; merge such an adapter with peft's merge_and_unload(), and use the saved model";

  private final ObjectNode json;
  private final ConfigJson c;

  private AdapterConfig(ObjectNode json) {
    this.json = json;
    this.c = new ConfigJson(json);
  }

  /**
   * Reads the file's text.
   *
   * @throws IllegalArgumentException if the adapter is not supported; the message names the key
   */
  public static AdapterConfig parse(String text) {
    AdapterConfig config = new AdapterConfig(ConfigJson.parse(text));
    config.c.oneOf("task_type", "CAUSAL_LM");
    try {
      config.refuseUnsupported();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + MERGE, e);
    }
    return config;
  }

  private void refuseUnsupported() {
    c.oneOf("peft_type", "LORA");
    c.oneOf("bias", "none");
    // PiSSA, OLoRA, LoftQ and others also change the base model's weights.
    c.oneOf("init_lora_weights", "true", "false", "gaussian", "eva", "orthogonal");
    for (String key : c.keys()) {
      boolean known = READ.contains(key) || FILTERS.contains(key) || WITHOUT_EFFECT.contains(key);
      if (!known && c.isSet(key)) {
        throw c.unsupported(key, "it to be off, since it is not supported");
      }
    }
  }

  /**
   * The configuration of new adapters.
   *
   * @param model the layout of the model that they adapt
   * @param transposed whether its matrices are stored inputs × outputs
   * @param names maps the names of its tensors to those in files
   */
  public static AdapterConfig of(
      LoraConfig lora, Layout model, boolean transposed, UnaryOperator<String> names) {
    ObjectNode json = withoutTargets(lora, transposed);
    LoraLayout layout = new LoraLayout(lora, model, transposed);
    List<String> parts = layout.parts();
    // To peft, a short name such as c_proj means every module of that name.
    long meant =
        model.hidden().stream()
            .map(h -> ModuleNames.of(h.tensor().name()))
            .filter(module -> ModuleNames.endsWithAny(module, parts))
            .count();
    List<String> modules = modules(layout.lowRank(), names);
    // The other parts of a multimodal model have modules of these names too.
    boolean nested = modules.getFirst().startsWith(TextModel.MODULES);
    List<String> targets = meant == modules.size() && !nested ? parts : modules;
    targets.forEach(json.putArray(TARGETS)::add);
    return new AdapterConfig(json);
  }

  /**
   * The same for a model that is not built in. Its targets are named in full: peft would take a
   * short name such as up_proj to mean the experts too.
   */
  public static AdapterConfig of(LoraConfig lora, ModelArchitecture model) {
    boolean transposed = model.isTransposed();
    return of(lora, model.layout(), transposed, model.moduleNames())
        .only(new LoraLayout(lora, model.layout(), transposed).lowRank(), model.moduleNames());
  }

  /**
   * The configuration of new adapters that also reach outside the blocks.
   *
   * @param model untied if the targets name its token table or its output matrix
   * @param names maps the names of its tensors to those by which adapters know them
   * @param tokens whose rows are trained in both of these matrices
   */
  public static AdapterConfig of(
      LoraConfig lora, ModelArchitecture model, UnaryOperator<String> names, List<Integer> tokens) {
    List<String> ends = model.endsNamed(lora.targets());
    ObjectNode json;
    if (!ends.isEmpty()
        && model.layout().hidden().stream().noneMatch(h -> lora.targets(h.tensor().name()))) {
      json = withoutTargets(lora, model.isTransposed());
    } else if (model.whyNotBuiltIn().isPresent()) {
      json = of(lora, model).json;
    } else {
      json = of(lora, model.layout(), model.isTransposed(), names).json;
    }
    ends.forEach(
        matrix -> json.withArrayProperty(TARGETS).add(ModuleNames.of(names.apply(matrix))));
    if (!tokens.isEmpty() && model.isTied()) {
      tokens.forEach(json.putArray(TOKENS)::add);
    } else if (!tokens.isEmpty()) {
      ObjectNode byModule = json.putObject(TOKENS);
      for (String matrix : List.of(model.table(), model.head())) {
        tokens.forEach(byModule.putArray(ModuleNames.of(names.apply(matrix)))::add);
      }
    }
    return new AdapterConfig(json);
  }

  private static ObjectNode withoutTargets(LoraConfig lora, boolean transposed) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("peft_type", "LORA");
    json.put("task_type", "CAUSAL_LM");
    json.put("r", lora.rank());
    json.put("lora_alpha", lora.alpha());
    json.put("lora_dropout", 0.0);
    json.put("bias", "none");
    json.put("fan_in_fan_out", transposed);
    json.put("inference_mode", true);
    return json;
  }

  private static List<String> modules(List<LowRank> adapters, UnaryOperator<String> names) {
    return adapters.stream().map(l -> ModuleNames.of(names.apply(l.matrix()))).toList();
  }

  /** This configuration with no other targets than these. */
  AdapterConfig only(List<LowRank> adapters, UnaryOperator<String> names) {
    ObjectNode narrowed = json.deepCopy().remove(FILTERS);
    modules(adapters, names).forEach(narrowed.putArray(TARGETS)::add);
    return new AdapterConfig(narrowed);
  }

  /** How it names the tensors of a built-in family, as far as its targets tell. */
  public UnaryOperator<String> moduleNames() {
    boolean nested = c.strings(TARGETS).stream().anyMatch(t -> t.startsWith(TextModel.MODULES));
    return nested ? TextModel::moduleName : Transformers.names();
  }

  /** The rank of the matrices that rank_pattern does not name. */
  public int rank() {
    return c.positiveInt("r", 8);
  }

  /** The alpha of the matrices that alpha_pattern does not name. */
  public double alpha() {
    return c.number("lora_alpha", 8);
  }

  ConfigJson values() {
    return c;
  }

  /**
   * What is trained of a model.
   *
   * @param transposed whether its hidden matrices are stored inputs × outputs
   * @param names see {@link ModelArchitecture#moduleNames}
   * @throws IllegalArgumentException if no matrix is a target, or a pattern is malformed
   */
  public LoraLayout layout(Layout model, boolean transposed, UnaryOperator<String> names) {
    List<String> ends = List.of(ModelArchitecture.table(transposed), ModelArchitecture.HEAD);
    return layout(model, transposed, names, name -> !name.equals(ModelArchitecture.HEAD), ends);
  }

  /**
   * As {@link #layout(Layout, boolean, UnaryOperator)}.
   *
   * @param model the layout of that architecture, or of a variant such as the untied one
   */
  public LoraLayout layout(Layout model, ModelArchitecture form) {
    return layout(model, form, form.moduleNames());
  }

  /** The layout for other names of the modules, such as those inside a multimodal model. */
  public LoraLayout layout(Layout model, ModelArchitecture form, UnaryOperator<String> names) {
    List<String> ends = List.of(form.table(), form.head());
    return layout(model, form.isTransposed(), names, form::isTable, ends);
  }

  /**
   * @param ends the names of the token table and of the output matrix, which a tied model lacks
   */
  private LoraLayout layout(
      Layout model,
      boolean transposed,
      UnaryOperator<String> names,
      Predicate<String> isTable,
      List<String> ends) {
    ModuleNames modules = new ModuleNames(c, transposed);
    Set<TensorSpec> hidden =
        model.hidden().stream().map(HiddenWeights::tensor).collect(Collectors.toSet());
    List<LowRank> lowRank = new ArrayList<>();
    List<String> inFull = new ArrayList<>();
    List<TokenRows> rows = new ArrayList<>();
    Map<String, JsonNode> tokens = tokensByMatrix(ends, names);
    for (TensorSpec tensor : model.tensors()) {
      String module = ModuleNames.of(names.apply(tensor.name()));
      boolean inBlock = hidden.contains(tensor);
      JsonNode indices = tokens.get(tensor.name());
      if (indices != null) {
        if (modules.isSaved(module) || modules.isTarget(module, inBlock)) {
          throw c.unsupported(TOKENS, "none in " + module + ", which is a target or saved in full");
        }
        rows.add(rows(tensor, indices));
      } else if (modules.isSaved(module)) {
        inFull.add(tensor.name());
      } else if (tensor.shape().size() == 2 && modules.isTarget(module, inBlock)) {
        LowRank.Kind kind = transposed ? LowRank.Kind.TRANSPOSED : LowRank.Kind.LINEAR;
        if (!inBlock) {
          kind = isTable.test(tensor.name()) ? LowRank.Kind.EMBEDDING : LowRank.Kind.LINEAR;
        }
        int rank =
            c.section("rank_pattern").positiveInt(modules.key("rank_pattern", module), rank());
        double alpha =
            c.section("alpha_pattern").number(modules.key("alpha_pattern", module), alpha());
        double scale = alpha / (c.flag("use_rslora", false) ? Math.sqrt(rank) : rank);
        lowRank.add(new LowRank(tensor.name(), kind, rank, scale));
      }
    }
    if (lowRank.isEmpty()) {
      throw c.unsupported(TARGETS, "the name of at least one of the base model's matrices");
    }
    return new LoraLayout(model, lowRank, inFull, rows);
  }

  /** A list means the token table, and the keys of a dictionary are ends of modules' names. */
  private Map<String, JsonNode> tokensByMatrix(List<String> ends, UnaryOperator<String> names) {
    JsonNode given = json.path(TOKENS);
    if (!given.isObject()) {
      return c.isSet(TOKENS) ? Map.of(ends.getFirst(), given) : Map.of();
    }
    Map<String, JsonNode> tokens = new HashMap<>();
    for (Map.Entry<String, JsonNode> e : given.properties()) {
      String matrix =
          ends.stream()
              .filter(end -> ModuleNames.of(names.apply(end)).endsWith(e.getKey()))
              .findFirst()
              .orElseThrow(() -> c.unsupported(TOKENS, "only the embeddings and the head"));
      tokens.put(matrix, e.getValue());
    }
    return tokens;
  }

  private TokenRows rows(TensorSpec matrix, JsonNode indices) {
    List<Integer> tokens =
        indices
            .valueStream()
            .filter(index -> index.isInt() && index.intValue() >= 0)
            .map(JsonNode::intValue)
            .distinct()
            .toList();
    if (!indices.isArray() || tokens.isEmpty() || tokens.size() < indices.size()) {
      throw c.unsupported(TOKENS, "lists of distinct numbers of tokens");
    }
    return new TokenRows(matrix.name(), tokens);
  }

  /** Refuses rows that the model lacks. Only the adapter's tensors tell if it has added tokens. */
  public void checkTokens(LoraLayout layout, Layout model) {
    for (TokenRows rows : layout.rows()) {
      int count = model.get(rows.matrix()).shape().getFirst();
      if (rows.tokens().stream().anyMatch(token -> token >= count)) {
        throw c.unsupported(TOKENS, "numbers below " + count);
      }
    }
  }

  /** The configuration on one line, without the base model's place. */
  public String text() {
    return json.deepCopy().without(BASE).toString();
  }

  /**
   * The base model's name on the Hub, with the revision; null if it is not given by name.
   *
   * @throws IllegalArgumentException if the revision is malformed
   */
  @Nullable HubName baseOnHub() {
    HubName name = HubName.of(Path.of(c.string(BASE, "")));
    String revision = c.string(REVISION, "");
    return name == null || revision.isEmpty() ? name : name.at(revision);
  }

  /** The file's content, for a base model in that folder, or with that name on the Hub. */
  public byte[] content(Path base) {
    HubName name = HubName.of(base);
    ObjectNode named = json.deepCopy();
    if (name == null) {
      named.put(BASE, base.toAbsolutePath().toString());
    } else {
      named.put(BASE, name.repository()).put(REVISION, name.revision());
    }
    return named.toPrettyString().getBytes(StandardCharsets.UTF_8);
  }

  /** Maps the names of adapters to those in files, given how the model's own are mapped. */
  public static UnaryOperator<String> names(UnaryOperator<String> model) {
    return name -> PREFIX + model.apply(name);
  }
}
