package org.estafette.methods.format.flow;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.ModelFileException;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.safetensors.SafetensorsFile;
import org.estafette.format.safetensors.StoredTensor;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Layout;
import org.estafette.methods.flow.Affine;
import org.estafette.methods.flow.Coupling;
import org.estafette.methods.flow.Dense;
import org.estafette.methods.flow.Flow;
import org.estafette.methods.flow.FlowLayer;
import org.estafette.methods.flow.Scaling;
import org.estafette.notice.Require;

/**
 * Reads a flow from a safetensors file. Its layers encode in the order of their numbers N:
 *
 * <ul>
 *   <li>affine: {@code layers.N.weight} as [D, D] or [D], and perhaps {@code layers.N.bias};
 *   <li>coupling: {@code layers.N.mask} as [D], and linear layers {@code layers.N.scale.K} and
 *       {@code layers.N.shift.K}, in the order of their numbers K.
 * </ul>
 *
 * <p>An affine layer computes W·x + b, for D up to 1,024, or w ⊙ x + b. A coupling keeps x where
 * its mask m is 1, and computes x ⊙ exp s(m ⊙ x) + t(m ⊙ x) elsewhere. The networks s and t lead
 * from D features to D, with tanh between their layers. A network or a bias that is left out is
 * zero, and any other tensor is refused.
 *
 * <p>The flow gets the values that the model gets, so an image is normalized, and comes row by row
 * with the channels of a pixel together.
 */
final class FlowFile {
  /** The most numbers of a flow. They are held in float64, on the heap. */
  static final long MAX_NUMBERS = 1L << 24;

  private static final String NUMBER = "(0|[1-9]\\d{0,5})";
  private static final Pattern NAME =
      Pattern.compile(
          "layers\\."
              + NUMBER
              + "\\.(?:mask|(?:(scale|shift)\\."
              + NUMBER
              + "\\.)?(?:weight|bias))");

  private final SafetensorsFile file;
  private final Path path;

  private FlowFile(SafetensorsFile file, Path path) {
    this.file = file;
    this.path = path;
  }

  /**
   * Reads all of the file.
   *
   * @param width the features of the data's rows
   * @throws ModelFileException if it holds no invertible flow of that width
   */
  static Flow read(Path path, int width) throws IOException {
    try (SafetensorsFile file = SafetensorsFile.open(path)) {
      return new FlowFile(file, path).flow(width);
    }
  }

  private Flow flow(int width) throws ModelFileException {
    long numbers = file.tensors().stream().mapToLong(StoredTensor::size).sum();
    if (numbers == 0 || numbers > MAX_NUMBERS) {
      throw refusal(numbers + " numbers (expected 1 to " + MAX_NUMBERS + ")");
    }
    SortedMap<Integer, Names> layers = new TreeMap<>();
    for (StoredTensor tensor : file.tensors()) {
      Matcher name = NAME.matcher(tensor.name());
      if (!name.matches()) {
        throw refusal(
            "the tensor "
                + VisibleText.of(tensor.name())
                + " is no part of a flow (expected layers.N.weight, .bias or .mask, or a weight or"
                + " bias of layers.N.scale.K or layers.N.shift.K)");
      }
      layers.computeIfAbsent(Integer.valueOf(name.group(1)), _ -> new Names()).add(name);
    }
    List<FlowLayer> read = new ArrayList<>();
    for (var layer : layers.entrySet()) {
      String prefix = "layers." + layer.getKey();
      try {
        read.add(layer(prefix, layer.getValue(), width));
      } catch (IllegalArgumentException e) {
        throw refusal(prefix + ": " + e.getMessage());
      }
    }
    return new Flow(read);
  }

  private static final class Names {
    final SortedMap<Integer, String> scale = new TreeMap<>();
    final SortedMap<Integer, String> shift = new TreeMap<>();
    boolean coupling;
    boolean affine;

    void add(Matcher name) {
      String network = name.group(2);
      if (network != null) {
        (network.equals("scale") ? scale : shift)
            .put(Integer.valueOf(name.group(3)), name.group().substring(0, name.end(3)));
      }
      boolean couples = network != null || name.group().endsWith("mask");
      coupling |= couples;
      affine |= !couples;
    }
  }

  private FlowLayer layer(String prefix, Names names, int width) throws ModelFileException {
    Require.argument(
        !names.affine || !names.coupling,
        "tensors of an affine and of a coupling layer (expected a number for each layer)");
    StoredTensor first = file.get(prefix + (names.affine ? ".weight" : ".mask"));
    Require.argument(
        !first.shape().isEmpty() && first.shape().getLast() == width,
        "the shape %s (expected %s features, as the data has)",
        first.shape(),
        width);
    if (names.affine) {
      double[] bias = bias(prefix, first.shape().getFirst().intValue());
      return first.shape().size() == 1
          ? new Scaling(values(first, width), bias)
          : new Affine(matrix(first), bias);
    }
    double[] values = values(first, width);
    boolean[] mask = new boolean[width];
    for (int i = 0; i < width; i++) {
      Require.argument(
          values[i] == 0 || values[i] == 1, "a mask with %s (expected 0 or 1)", values[i]);
      mask[i] = values[i] == 1;
    }
    return new Coupling(mask, network(names.scale), network(names.shift));
  }

  private List<Dense> network(SortedMap<Integer, String> prefixes) throws ModelFileException {
    List<Dense> layers = new ArrayList<>();
    for (String prefix : prefixes.values()) {
      double[][] weight = matrix(file.get(prefix + ".weight"));
      layers.add(new Dense(weight, bias(prefix, weight.length)));
    }
    return layers;
  }

  private double[] bias(String prefix, int length) throws ModelFileException {
    StoredTensor bias = file.find(prefix + ".bias");
    return bias == null ? new double[length] : values(bias, length);
  }

  private double[][] matrix(StoredTensor tensor) throws ModelFileException {
    if (tensor.shape().size() != 2 || tensor.size() == 0) {
      throw refusal(tensor.name() + " has the shape " + tensor.shape() + " (expected a matrix)");
    }
    int columns = tensor.shape().getLast().intValue();
    double[][] rows = new double[tensor.shape().getFirst().intValue()][];
    double[] values = values(tensor, rows.length, columns);
    Arrays.setAll(rows, r -> Arrays.copyOfRange(values, r * columns, (r + 1) * columns));
    return rows;
  }

  private double[] values(StoredTensor tensor, int... shape) throws ModelFileException {
    Layout layout = Layout.builder().add(tensor.name(), shape).build();
    Float64Vector vector = Float64Vector.zeros(layout.length());
    file.readInto(layout, vector, name -> name);
    if (!vector.isFinite()) {
      throw refusal(tensor.name() + " contains NaN or infinity (expected finite numbers)");
    }
    double[] values = new double[(int) tensor.size()];
    Arrays.setAll(values, vector::get);
    return values;
  }

  private ModelFileException refusal(String why) {
    return new ModelFileException(path + ": " + why);
  }
}
