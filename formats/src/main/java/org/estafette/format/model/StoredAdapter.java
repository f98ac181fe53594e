package org.estafette.format.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.estafette.algorithm.model.lora.Adapters;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.algorithm.model.lora.TokenRows;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.format.ModelFileException;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;

/** A LoRA adapter as Python's peft saves it, matched with its base model. Every tensor is used. */
public final class StoredAdapter {
  private final Path path;
  private final ModelFolder base;
  private final AdapterConfig config;
  private final ModelArchitecture form;
  private final LoraLayout layout;

  /** Maps the names of tensors to those in the adapter's file. */
  private final UnaryOperator<String> savedAs;

  /**
   * Frozen tensors that the adapter brings along, as peft does with embeddings: the name in the
   * adapter's file for each name in the model's layout.
   */
  private final Map<String, String> frozen = new LinkedHashMap<>();

  /** The formats to which tensors of the base are rounded before it is merged, by their names. */
  private final Map<String, WeightFormat> rounded;

  /**
   * @throws IllegalArgumentException if the configuration does not suit the base model
   * @throws ModelFileException if a tensor is missing, or has no use
   */
  StoredAdapter(Path path, AdapterConfig given, ModelFolder base) throws IOException {
    this.path = path;
    this.base = base;
    this.rounded = Map.of();
    this.savedAs = AdapterConfig.names(base.form().moduleNames());
    try (WeightFiles weights = WeightFiles.open(path)) {
      this.config = withoutMissingTargets(given, base.form(), weights.names());
      this.form = resized(untied(base.form()), weights);
      this.layout = config.layout(form.layout(), form);
      config.checkTokens(layout, form.layout());
      weights.check(layout.adapters(), savedAs);
      findFrozen(weights);
    }
  }

  private StoredAdapter(StoredAdapter other, Map<String, WeightFormat> rounded) {
    this.path = other.path;
    this.base = other.base;
    this.config = other.config;
    this.form = other.form;
    this.layout = other.layout;
    this.savedAs = other.savedAs;
    this.frozen.putAll(other.frozen);
    this.rounded = rounded;
  }

  /** The same adapter on a base whose tensors are rounded to these formats. */
  StoredAdapter onBaseIn(Map<String, WeightFormat> formats) {
    return new StoredAdapter(this, formats);
  }

  /** The names of the tensors in which the merged model differs from the files of its base. */
  Set<String> changed() {
    Set<String> changed = new HashSet<>(trained());
    changed.addAll(rounded.keySet());
    return changed;
  }

  Set<String> trained() {
    Set<String> trained = new HashSet<>(layout.inFull());
    layout.lowRank().forEach(l -> trained.add(l.matrix()));
    layout.rows().forEach(r -> trained.add(r.matrix()));
    return trained;
  }

  /**
   * peft also loads an adapter that names more targets than it holds. It gives these a B of zero,
   * which changes nothing, unless it is told to leave B random.
   */
  private AdapterConfig withoutMissingTargets(
      AdapterConfig config, ModelArchitecture base, Set<String> stored) {
    List<LowRank> named = config.layout(base.untied().layout(), base).lowRank();
    List<LowRank> present =
        named.stream()
            .filter(
                l -> stored.contains(savedAs.apply(l.a())) || stored.contains(savedAs.apply(l.b())))
            .toList();
    boolean random = config.values().string("init_lora_weights", "").equals("false");
    return random || present.isEmpty() || present.equals(named)
        ? config
        : config.only(present, base.moduleNames());
  }

  /**
   * peft adapts the token table or the output matrix without changing the other. Only the trained
   * rows of the table are those of the output matrix too, unless that is given others.
   */
  private ModelArchitecture untied(ModelArchitecture model) {
    ModelArchitecture untied = model.untied();
    LoraLayout all = config.layout(untied.layout(), model);
    Set<String> changed = new HashSet<>(all.inFull());
    all.lowRank().forEach(l -> changed.add(l.matrix()));
    Map<String, List<Integer>> rows = new HashMap<>();
    all.rows().forEach(r -> rows.put(r.matrix(), r.tokens()));
    List<Integer> ofHead = rows.get(ModelArchitecture.HEAD);
    boolean ownRows = ofHead != null && !ofHead.equals(rows.get(model.table()));
    boolean atEnds = changed.contains(model.table()) || changed.contains(ModelArchitecture.HEAD);
    if (!model.isTied() || !(ownRows || atEnds)) {
      return model;
    }
    if (!ownRows && rows.containsKey(model.table())) {
      throw config
          .values()
          .unsupported(AdapterConfig.TOKENS, "none beside a change to a tied head");
    }
    config.values().expect("ensure_weight_tying", false);
    return untied;
  }

  /** If tokens were added, the adapter has a longer table than its base. */
  private ModelArchitecture resized(ModelArchitecture model, WeightFiles weights)
      throws ModelFileException {
    for (String name : spellings(model.table())) {
      if (weights.names().contains(name) && weights.get(name).shape().size() == 2) {
        return model.withVocabulary(Math.toIntExact(weights.get(name).shape().getFirst()));
      }
    }
    return model;
  }

  /**
   * The names of a tensor: of its own, below a low-rank adapter, beside its trained copy, and below
   * trained rows.
   */
  private List<String> spellings(String tensor) {
    String name = savedAs.apply(tensor);
    int dot = name.lastIndexOf('.');
    return Stream.of("", ".base_layer", ".original_module", ".token_adapter.base_layer")
        .map(infix -> name.substring(0, dot) + infix + name.substring(dot))
        .toList();
  }

  private void findFrozen(WeightFiles weights) throws ModelFileException {
    Set<String> unused = new TreeSet<>(weights.names());
    layout.adapters().tensors().forEach(t -> unused.remove(savedAs.apply(t.name())));
    Set<String> adapted = new HashSet<>();
    layout.lowRank().forEach(l -> adapted.add(l.module()));
    List<String> inFull = layout.inFull();
    List<String> shared = List.of(form.table(), ModelArchitecture.HEAD);
    for (TensorSpec tensor : form.untied().layout().tensors()) {
      String name = tensor.name();
      int spelling = inFull.contains(name) ? 2 : adapted.contains(ModuleNames.of(name)) ? 1 : 0;
      List<String> spelled = spellings(name);
      boolean belowRows = !layout.rows().isEmpty() && unused.contains(spelled.getLast());
      String saved = belowRows ? spelled.getLast() : spelled.get(spelling);
      if (unused.remove(saved)) {
        boolean tied = base.form().isTied() && shared.contains(name);
        (tied ? shared : List.of(name)).forEach(each -> frozen.put(each, saved));
      }
    }
    for (String name : inFull) {
      frozen.remove(name);
      // After tokens were added, peft saves a trained table or head twice.
      String saved = savedAs.apply(name);
      String twice = saved.replaceFirst("\\.weight$", ".modules_to_save.weight");
      if (unused.contains(twice) && weights.hasSameValues(twice, weights, saved)) {
        unused.remove(twice);
      }
    }
    if (form.isTied()) {
      frozen.remove(ModelArchitecture.HEAD);
      // It also saves the rows of a tied table twice, and reads only the table's.
      for (TokenRows rows : layout.rows()) {
        unused.remove(savedAs.apply(new TokenRows(ModelArchitecture.HEAD, rows.tokens()).name()));
      }
    }
    if (!unused.isEmpty()) {
      throw ModelFileException.formatted(
          "%s: no use for %s (expected only tensors that %s calls for, in a model like %s)",
          path, ModelFolder.some(new ArrayList<>(unused)), AdapterConfig.NAME, base.path());
    }
  }

  public ModelFolder base() {
    return base;
  }

  /** The adapter's configuration, whose targets all have tensors. */
  public AdapterConfig config() {
    return config;
  }

  public LoraLayout layout() {
    return layout;
  }

  /** The frozen tensors that it brings along: their names in its file, by those in the layout. */
  Map<String, String> frozen() {
    return frozen;
  }

  /** The architecture of the adapted model, which may be untied or have more tokens. */
  ModelArchitecture form() {
    return form;
  }

  /**
   * The trained tensors.
   *
   * @throws ModelFileException if they are not those of the layout
   */
  public Float32Vector parameters(Layout expected) throws IOException {
    Float32Vector trained = Float32Vector.allocate(expected.length());
    try (WeightFiles weights = WeightFiles.open(path)) {
      weights.readInto(expected, trained, savedAs);
    }
    return trained;
  }

  /** Whether it applies unchanged to a variant of its model, such as the tied one. */
  boolean fits(Layout model) {
    return config.layout(model, form).adapters().equals(layout.adapters())
        && model.tensors().stream().map(TensorSpec::name).toList().containsAll(frozen.keySet());
  }

  /**
   * Reads the base model, and merges the adapter into it.
   *
   * @param model a layout that it {@link #fits}
   */
  void readMerged(Layout model, Float32Vector parameters) throws IOException {
    Set<String> replaced = new HashSet<>(layout.inFull());
    replaced.addAll(frozen.keySet());
    base.readInto(model, parameters, replaced);
    try (WeightFiles weights = WeightFiles.open(path)) {
      for (Map.Entry<String, String> e : frozen.entrySet()) {
        weights.read(e.getValue(), model.get(e.getKey()), parameters);
      }
    }
    rounded.forEach((name, format) ->
        Rounding.apply(format, parameters.view(model.get(name)), model.get(name).size()));
    try (Device cpu = Devices.open("cpu")) {
      Adapters.merge(cpu, config.layout(model, form), parameters(layout.adapters()), parameters);
    }
  }

  /** As {@link #readMerged}, for a layout with just one of the model's tensors. */
  void readMergedTensor(Layout alone, Float32Vector values) throws IOException {
    TensorSpec tensor = alone.tensors().getFirst();
    LoraLayout part = layout.within(alone);
    if (part.inFull().isEmpty()) {
      readBelow(tensor, values);
    }
    if (part.adapters().length() > 0) {
      try (Device cpu = Devices.open("cpu")) {
        Adapters.merge(cpu, part, parameters(part.adapters()), values);
      }
    }
  }

  /** Reads a tensor as it is before the adapter is merged. */
  void readBelow(TensorSpec tensor, Float32Vector values) throws IOException {
    String own = frozen.get(tensor.name());
    if (own == null) {
      base.readTensor(tensor, values);
    } else {
      try (WeightFiles weights = WeightFiles.open(path)) {
        weights.read(own, new TensorSpec(tensor.name(), tensor.shape(), 0), values);
      }
    }
    WeightFormat format = rounded.get(tensor.name());
    if (format != null) {
      Rounding.apply(format, values, tensor.size());
    }
  }

  /**
   * Refuses an adapter that is not described by its base and its trained tensors alone, since
   * checkpoints hold nothing else.
   */
  public void checkTrainable() throws IOException {
    String remedy = "; to train a new adapter on top, merge this one with `checkpoint export`";
    if (base.adapters() != null) {
      throw new ModelFileException(
          path + " adapts another adapter, " + base.path() + " (expected a model)" + remedy);
    }
    for (LowRank adapter : layout.lowRank()) {
      if (form.isUnadaptable(adapter.matrix())) {
        throw ModelFileException.formatted(
            "%s adapts %s (expected only linear layers that every token passes, and no experts"
                + " or routers)%s",
            path, adapter.module(), remedy);
      }
    }
    try (WeightFiles own = WeightFiles.open(path);
        WeightFiles original = WeightFiles.open(base.path())) {
      UnaryOperator<String> names = base.form().names(original.names());
      for (Map.Entry<String, String> e : frozen.entrySet()) {
        if (!own.hasSameValues(e.getValue(), original, names.apply(e.getKey()))) {
          throw ModelFileException.formatted(
              "%s: the frozen tensor %s differs from that in %s (expected the same, or its"
                  + " module in modules_to_save)%s",
              path, e.getValue(), base.path(), remedy);
        }
      }
    }
  }
}
