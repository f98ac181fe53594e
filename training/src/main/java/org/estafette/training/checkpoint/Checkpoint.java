package org.estafette.training.checkpoint;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.estafette.format.model.Transformers;
import org.estafette.format.safetensors.SafetensorsWriter;
import org.estafette.format.safetensors.WeightFiles;
import org.estafette.format.tokenizer.ChatTemplates;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a checkpoint to be written. Vectors are not copied: they must not change until
 * the store has written them.
 */
public final class Checkpoint {
  static final String STATE = "state.safetensors";
  static final String CONFIG = "config.json";
  private static final Set<String> RESERVED = Set.of(CONFIG, Manifest.NAME, WeightFiles.INDEX);

  /** A vector with its layout, under a name. */
  record NamedVector(String name, Layout layout, FlatVector vector) {}

  private final String run;
  private final long version;
  private final @Nullable NamedVector model;
  private final @Nullable CompositeWriter composite;
  private final UnaryOperator<String> modelNames;
  private final boolean adapters;
  private final @Nullable ScriptWeights scriptWeights;
  private final @Nullable Map<String, Object> modelConfig;
  private final List<NamedVector> vectors;
  private final Map<String, byte[]> files;
  private final Map<String, Object> attributes;

  private Checkpoint(Builder b) {
    this.run = b.run;
    this.version = b.version;
    this.model = b.model;
    this.composite = b.composite;
    this.modelNames = b.modelNames;
    this.adapters = b.adapters;
    this.scriptWeights = b.scriptWeights;
    this.modelConfig = b.modelConfig == null ? null : new LinkedHashMap<>(b.modelConfig);
    this.vectors = List.copyOf(b.vectors);
    this.files = new LinkedHashMap<>(b.files);
    this.attributes = new LinkedHashMap<>(b.attributes);
  }

  /** Starts a checkpoint of a run's global model after {@code version} updates. */
  public static Builder builder(String run, long version) {
    return new Builder(run, version);
  }

  /** Whether a file of a checkpoint may have this name, which then cannot lead out of it. */
  static boolean isFileName(String name) {
    return WeightFiles.isFileName(name) || ChatTemplates.isNamedFile(name);
  }

  /** Names in {@code state.safetensors} for the tensors of the vector {@code vector}. */
  static UnaryOperator<String> stateNames(String vector) {
    return tensor -> vector + "/" + tensor;
  }

  long version() {
    return version;
  }

  /** Refuses NaN and infinity. A composite model is checked as it is written. */
  void requireFinite() throws CheckpointException {
    if (model != null) {
      requireFinite(model);
    }
    for (NamedVector vector : vectors) {
      requireFinite(vector);
    }
  }

  private void requireFinite(NamedVector v) throws CheckpointException {
    if (v.vector().isFinite()) {
      return;
    }
    for (TensorSpec spec : v.layout().tensors()) {
      for (long i = 0; i < spec.size(); i++) {
        double value = v.vector().get(spec.offset() + i);
        if (!Double.isFinite(value)) {
          throw new CheckpointException(
              Texts.format(
                  "version %d of run %s: %s, tensor %s: element %d is %s"
                      + " (expected finite numbers; the checkpoint is not written)",
                  version, run, v.name(), spec.name(), i, value));
        }
      }
    }
  }

  /** Writes all its files but the manifest. */
  void writeTo(FolderWriter out) throws IOException {
    if (model == null) {
      Objects.requireNonNull(composite).writeTo(compositeOutput(out));
    } else if (scriptWeights != null) {
      scriptWeights.write(model, out);
    } else {
      new WeightWriter(
              SafetensorsWriter.ofVector(model.vector()), WeightWriter.DEFAULT_MAX_FILE_BYTES)
          .write(adapters ? WeightFiles.ADAPTERS : WeightFiles.MODEL, model, modelNames, out);
    }
    SafetensorsWriter state = new SafetensorsWriter();
    vectors.forEach(v -> state.add(v.layout(), v.vector(), stateNames(v.name())));
    if (!state.isEmpty()) {
      out.tensors(STATE, state);
    }
    if (modelConfig != null) {
      out.json(CONFIG, modelConfig);
    }
    out.files(files);
  }

  private CompositeWriter.Output compositeOutput(FolderWriter out) {
    return new CompositeWriter.Output() {
      @Override
      public boolean adapters() {
        return adapters;
      }

      @Override
      public void vector(String file, Layout layout, FlatVector values) throws IOException {
        requireFinite(new NamedVector(file, layout, values));
        out.tensors(file, new SafetensorsWriter().add(layout, values, modelNames));
      }

      @Override
      public void json(String file, Object value) throws IOException {
        out.json(file, value);
      }
    };
  }

  /** The manifest of the files that it has written, with further attributes. */
  byte[] manifest(FolderWriter written, Map<String, Object> further) {
    Map<String, Object> all = new LinkedHashMap<>(attributes);
    all.putAll(further);
    int schema = composite == null ? Manifest.SCHEMA : Manifest.COMPOSITE;
    return Manifest.encode(schema, run, version, written.entries(), all);
  }

  /**
   * About the size of its files. It leaves out a composite model, and what a script does not train.
   */
  long leastBytes() {
    long values = vectors.stream().mapToLong(v -> v.vector().length()).sum();
    return Float.BYTES * (values + (model == null ? 0 : model.vector().length()))
        + files.values().stream().mapToLong(file -> file.length).sum();
  }

  public static final class Builder {
    private final String run;
    private final long version;
    private @Nullable NamedVector model;
    private @Nullable CompositeWriter composite;
    private UnaryOperator<String> modelNames = UnaryOperator.identity();
    private boolean adapters;
    private @Nullable ScriptWeights scriptWeights;
    private @Nullable Map<String, Object> modelConfig;
    private final List<NamedVector> vectors = new ArrayList<>();
    private final Map<String, byte[]> files = new LinkedHashMap<>();
    private final Map<String, Object> attributes = new LinkedHashMap<>();

    private Builder(String run, long version) {
      Require.argument(version >= 0, "version=%s (expected >= 0)", version);
      this.run = run;
      this.version = version;
    }

    /**
     * The parameters, for {@code model.safetensors}.
     *
     * @param names maps tensor names of the layout to those in the file, see {@link Transformers}
     */
    public Builder model(Layout layout, FlatVector parameters, UnaryOperator<String> names) {
      this.model = new NamedVector("model", layout, parameters);
      this.modelNames = names;
      return this;
    }

    /** Takes the place of {@link #model} for a model that consists of several. */
    public Builder composite(CompositeWriter writer, UnaryOperator<String> names) {
      this.composite = writer;
      this.modelNames = names;
      return this;
    }

    /** Marks the parameters as adapters, to be written to {@code adapter_model.safetensors}. */
    public Builder adapters() {
      this.adapters = true;
      return this;
    }

    /** Completes the parameters that a user's script trains. */
    public Builder scriptWeights(ScriptWeights weights) {
      this.scriptWeights = weights;
      return this;
    }

    /** The contents of {@code config.json}, which Python's transformers needs to load the model. */
    public Builder modelConfig(Map<String, Object> config) {
      this.modelConfig = config;
      return this;
    }

    /** A vector of the training state, for {@code state.safetensors}: momentum, buffer, moments. */
    public Builder vector(String name, Layout layout, FlatVector vector) {
      Require.argument(
          vectors.stream().noneMatch(v -> v.name().equals(name)),
          "vector %s was added twice",
          name);
      vectors.add(new NamedVector(name, layout, vector));
      return this;
    }

    /**
     * Adds a file besides the tensors.
     *
     * @throws IllegalArgumentException if the name is taken or has characters other than letters,
     *     digits, '.', '_' and '-'
     */
    public Builder file(String name, byte[] content) {
      boolean reserved = name.endsWith(".safetensors") || RESERVED.contains(name);
      if (reserved || !isFileName(name) || files.put(name, content.clone()) != null) {
        throw new IllegalArgumentException(
            "file "
                + name
                + " (expected a unique name of letters, digits, '.', '_' and '-', beginning"
                + " with a letter or digit)");
      }
      return this;
    }

    /** Adds an entry to the manifest: text, number, boolean, or lists and maps of these. */
    public Builder attribute(String name, Object value) {
      attributes.put(name, value);
      return this;
    }

    /** Throws an {@link IllegalStateException} if the checkpoint has no model. */
    public Checkpoint build() {
      Require.state(
          model != null || composite != null, "a checkpoint needs a model: call model(...) first");
      return new Checkpoint(this);
    }
  }
}
