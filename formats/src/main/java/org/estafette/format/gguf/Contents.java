package org.estafette.format.gguf;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.format.gguf.GgufWriter.Rows;
import org.estafette.format.gguf.GgufWriter.Tensor;
import org.estafette.format.model.BaseWeights;
import org.estafette.format.model.ModelFolder;
import org.estafette.kernel.WeightFormat;
import org.estafette.kernel.WeightQuantizer;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Gathers a model's metadata and tensors for a GGUF file, and chooses the type of each tensor.
 *
 * <p>In GGUF, norms, biases, routers, convolutions and position tables stay in {@code f32}. A
 * matrix whose rows are no multiple of 32 long gets {@code f16} instead of a quantized type.
 */
final class Contents {
  static final String TABLE = "token_embd.weight";
  static final String OUTPUT = "output.weight";
  static final String POSITIONS = "position_embd.weight";
  private static final String CONVOLUTION = ".ssm_conv1d.weight";
  private static final String ROUTER = ".ffn_gate_inp.weight";

  private final Map<String, Object> metadata = new LinkedHashMap<>();
  private final List<Tensor> tensors = new ArrayList<>();
  private final ModelFolder folder;
  private final String architecture;
  private final GgufType type;
  private final boolean tied;

  /** Tensors that are read row by row from their files, by their names in the model. */
  private final Map<String, StoredMatrix> mapped = new HashMap<>();

  /** Holds one tensor at a time. */
  private Float32Vector loaded = Float32Vector.allocate(0);

  private long largest;

  /**
   * @param type of the matrices
   * @param tied whether the token table is also the output matrix
   */
  Contents(ModelFolder folder, String architecture, GgufType type, boolean tied) {
    this.folder = folder;
    this.architecture = architecture;
    this.type = type;
    this.tied = tied;
    metadata.put("general.architecture", architecture);
    metadata.put("general.file_type", type.fileCode());
    metadata.put("general.quantization_version", 2);
  }

  /**
   * Spares the loading of tensors without an adapter, one of which may have billions of weights.
   */
  void mapUnchanged() throws IOException {
    BaseWeights weights = BaseWeights.merged(folder, folder.form().layout(), Set.of());
    for (WeightFormat format :
        List.of(WeightFormat.FLOAT32, WeightFormat.FLOAT16, WeightFormat.BFLOAT16)) {
      mapped.putAll(weights.copiedIn(format));
    }
  }

  String architecture() {
    return architecture;
  }

  void put(String key, Object value) {
    metadata.put(architecture + "." + key, value);
  }

  void add(String name, TensorSpec spec, UnaryOperator<Rows> change) {
    // A convolution has one input for each output.
    List<Integer> shape =
        name.endsWith(CONVOLUTION)
            ? List.of(spec.shape().getFirst(), spec.shape().getLast())
            : spec.shape();
    add(name, spec, shape, () -> change.apply(rows(spec)));
  }

  /** Adds matrices of one shape as one tensor. */
  void addStacked(String name, List<TensorSpec> matrices) {
    List<Integer> each = matrices.getFirst().shape();
    int height = each.getFirst();
    matrices.forEach(this::reserve);
    Rows inTurn =
        new Rows() {
          private @Nullable Rows current;

          @Override
          public void read(int row, float[] into) throws IOException {
            if (current == null || row % height == 0) {
              current = rows(matrices.get(row / height));
            }
            current.read(row % height, into);
          }
        };
    add(name, matrices.getFirst(), List.of(matrices.size(), height, each.getLast()), () -> inTurn);
  }

  /** Adds a matrix that the model stores as inputs × outputs. */
  void addTransposed(String name, TensorSpec spec) {
    add(name, spec, spec.shape().reversed(), () -> columns(load(spec), spec.shape().getLast()));
  }

  /** Adds a vector that is not among the model's tensors. */
  void addConstant(String name, float[] values) {
    Rows only = (row, into) -> System.arraycopy(values, 0, into, 0, values.length);
    tensors.add(new Tensor(name, List.of(values.length), GgufType.F32, () -> only));
  }

  private void add(String name, TensorSpec spec, List<Integer> shape, GgufWriter.Source source) {
    reserve(spec);
    tensors.add(new Tensor(name, shape, typeOf(name, shape), source));
  }

  private void reserve(TensorSpec spec) {
    largest = Math.max(largest, mapped.containsKey(spec.name()) ? 0 : spec.size());
  }

  private GgufType typeOf(String name, List<Integer> shape) {
    if (shape.size() == 1
        || name.equals(POSITIONS)
        || name.endsWith(CONVOLUTION)
        || name.endsWith(ROUTER)) {
      return GgufType.F32;
    }
    if (!type.fits(shape.getLast())) {
      return GgufType.F16;
    }
    // Its errors go straight into the logits, so llama-quantize gives it more bits too.
    boolean isOutput = name.equals(OUTPUT) || (tied && name.equals(TABLE));
    return isOutput && type == GgufType.Q4_0 ? GgufType.Q8_0 : type;
  }

  private MemorySegment load(TensorSpec spec) throws IOException {
    if (loaded.length() < largest) {
      loaded = Float32Vector.allocate(largest);
    }
    folder.readTensor(spec, loaded);
    return loaded.segment();
  }

  private Rows rows(TensorSpec spec) throws IOException {
    StoredMatrix matrix = mapped.get(spec.name());
    if (matrix == null) {
      return rows(load(spec));
    }
    Float32Vector one = Float32Vector.allocate(matrix.columns());
    Rows widened = rows(one.segment());
    return (row, into) -> {
      matrix.rows(row, 1).widenInto(one);
      widened.read(0, into);
    };
  }

  private static Rows rows(MemorySegment values) {
    return (row, into) ->
        MemorySegment.copy(
            values, ValueLayout.JAVA_FLOAT, 4L * row * into.length, into, 0, into.length);
  }

  private static Rows columns(MemorySegment values, int width) {
    return (column, into) -> {
      for (int i = 0; i < into.length; i++) {
        into[i] = values.getAtIndex(ValueLayout.JAVA_FLOAT, (long) i * width + column);
      }
    };
  }

  /** Names the matrices that cannot have the type that was asked for. */
  void reportUnquantized(Consumer<String> cautions) {
    List<Tensor> left =
        tensors.stream().filter(t -> t.type() == GgufType.F16 && t.type() != type).toList();
    if (!left.isEmpty()) {
      cautions.accept(
          Texts.format(
              "%s needs rows of a multiple of %d numbers, so %s, with %d, is in f16%s",
              type,
              WeightQuantizer.BLOCK,
              left.getFirst().name(),
              left.getFirst().columns(),
              left.size() == 1 ? "" : ", like " + (left.size() - 1) + " more"));
    }
  }

  Map<String, Object> metadata() {
    return metadata;
  }

  List<Tensor> tensors() {
    return tensors;
  }
}
