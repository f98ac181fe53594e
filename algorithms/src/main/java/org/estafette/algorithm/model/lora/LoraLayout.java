package org.estafette.algorithm.model.lora;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.estafette.algorithm.model.Adaptation;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.InitialValues;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;

/**
 * What is trained in place of a model: low-rank adapters, each with two matrices, A of r × inputs
 * and B of outputs × r, and copies of tensors or of some of their rows that are trained in full.
 */
public final class LoraLayout {
  private final Layout adapters;
  private final List<Target> targets = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();
  private final List<String> inFull;
  private final List<TokenRows> rows;
  private final boolean onlyHidden;

  /**
   * An adapted matrix.
   *
   * @param matrix in the model's layout
   */
  record Target(LowRank adapter, TensorSpec matrix, TensorSpec a, TensorSpec b) {
    int inputs() {
      return a.shape().get(1);
    }

    int outputs() {
      return b.shape().get(0);
    }

    int rank() {
      return adapter.rank();
    }

    float scale() {
      return (float) adapter.scale();
    }

    /** Whether the matrix is stored inputs × outputs. */
    boolean transposed() {
      return adapter.kind() != LowRank.Kind.LINEAR;
    }
  }

  /**
   * A tensor or a row that is trained in full.
   *
   * @param original its offset in the model's layout
   * @param trained its offset in the adapters' layout
   */
  record Copy(long original, long trained, long size) {}

  /**
   * Adapters of one size for the hidden matrices that a configuration names.
   *
   * @param transposed whether the model's matrices are stored inputs × outputs
   * @throws IllegalArgumentException if no matrix has such a name
   */
  public LoraLayout(LoraConfig config, Layout base, boolean transposed) {
    this(base, select(config, base, transposed), List.of(), List.of());
  }

  /**
   * Any adapters.
   *
   * @param inFull names of the tensors that are trained in full
   * @param rows of matrices that are otherwise frozen, and have no adapter
   */
  public LoraLayout(Layout base, List<LowRank> lowRank, List<String> inFull, List<TokenRows> rows) {
    this.inFull = List.copyOf(inFull);
    this.rows = List.copyOf(rows);
    Layout.Builder builder = Layout.builder();
    for (LowRank adapter : lowRank) {
      List<Integer> shape = base.get(adapter.matrix()).shape();
      int inputs = adapter.kind() == LowRank.Kind.LINEAR ? 1 : 0;
      builder.add(adapter.a(), adapter.rank(), shape.get(inputs));
      builder.add(adapter.b(), shape.get(1 - inputs), adapter.rank());
    }
    for (String name : inFull) {
      builder.add(name, base.get(name).shape().stream().mapToInt(Integer::intValue).toArray());
    }
    for (TokenRows some : rows) {
      builder.add(some.name(), some.tokens().size(), base.get(some.matrix()).shape().getLast());
    }
    adapters = builder.build();
    for (LowRank l : lowRank) {
      targets.add(new Target(l, base.get(l.matrix()), adapters.get(l.a()), adapters.get(l.b())));
    }
    for (String name : inFull) {
      TensorSpec original = base.get(name);
      copies.add(new Copy(original.offset(), adapters.get(name).offset(), original.size()));
    }
    for (TokenRows some : rows) {
      TensorSpec matrix = base.get(some.matrix());
      long width = matrix.shape().getLast();
      for (int i = 0; i < some.tokens().size(); i++) {
        long original = matrix.offset() + some.tokens().get(i) * width;
        copies.add(new Copy(original, adapters.get(some.name()).offset() + i * width, width));
      }
    }
    Set<TensorSpec> hidden =
        base.hidden().stream().map(HiddenWeights::tensor).collect(Collectors.toSet());
    onlyHidden = copies.isEmpty() && targets.stream().allMatch(t -> hidden.contains(t.matrix()));
  }

  /** Those of the adapters that belong to a part of the model. */
  public LoraLayout within(Layout part) {
    Set<String> names = part.tensors().stream().map(TensorSpec::name).collect(Collectors.toSet());
    return new LoraLayout(
        part,
        lowRank().stream().filter(l -> names.contains(l.matrix())).toList(),
        inFull.stream().filter(names::contains).toList(),
        rows.stream().filter(r -> names.contains(r.matrix())).toList());
  }

  private static List<LowRank> select(LoraConfig config, Layout base, boolean transposed) {
    LowRank.Kind kind = transposed ? LowRank.Kind.TRANSPOSED : LowRank.Kind.LINEAR;
    List<LowRank> selected =
        base.hidden().stream()
            .map(HiddenWeights::tensor)
            .filter(t -> t.shape().size() == 2 && config.targets(t.name()))
            .map(t -> new LowRank(t.name(), kind, config.rank(), config.scale()))
            .toList();
    if (selected.isEmpty()) {
      throw new IllegalArgumentException(
          Texts.format(
              "lora.targets=%s: no matrix has such a name (expected a part of one of %s, or all)",
              config.targets(),
              base.hidden().stream().map(h -> last(h.tensor().name())).distinct().toList()));
    }
    return selected;
  }

  /** The name of the part that a matrix belongs to, such as q_proj. */
  private static String last(String tensor) {
    String part = tensor.replaceFirst("\\.weight$", "");
    return part.substring(part.lastIndexOf('.') + 1);
  }

  /** The parts of a block that have adapters, such as q_proj. */
  public List<String> parts() {
    return targets.stream().map(t -> last(t.matrix().name())).distinct().toList();
  }

  public List<LowRank> lowRank() {
    return targets.stream().map(Target::adapter).toList();
  }

  /** Names of the tensors that are trained in full. */
  public List<String> inFull() {
    return inFull;
  }

  public List<TokenRows> rows() {
    return rows;
  }

  /** The tokens that have such a row in any matrix. */
  public List<Integer> tokens() {
    return rows.stream().flatMap(r -> r.tokens().stream()).distinct().toList();
  }

  /** The tensors that are trained. */
  public Layout adapters() {
    return adapters;
  }

  /**
   * A is uniform in ±1/√inputs and B is 0, so that training starts from the base model. In a table
   * it is A that is 0, as in peft: a token's column of A is only trained where the token occurs.
   */
  public void initialize(Float32Vector x, long seed, StoredWeights base) {
    x.fill(0);
    for (Target t : targets) {
      TensorSpec random = t.adapter().kind() == LowRank.Kind.EMBEDDING ? t.b() : t.a();
      int inputs = random.shape().getLast();
      InitialValues.uniform(x, adapters, random.name(), 1 / Math.sqrt(inputs), seed);
    }
    for (String name : inFull) {
      base.get(name).widenInto(x.view(adapters.get(name)));
    }
    for (TokenRows some : rows) {
      StoredMatrix matrix = base.get(some.matrix());
      Float32Vector row = Float32Vector.allocate(matrix.columns());
      long at = adapters.get(some.name()).offset();
      for (int token : some.tokens()) {
        matrix.rows(token, 1).widenInto(row);
        for (long i = 0; i < row.length(); i++) {
          x.set(at++, row.get(i));
        }
      }
    }
  }

  /** These adapters on a base. */
  Adaptation on(FrozenBase base) {
    return new Adaptation(
        base,
        adapters,
        targets.stream()
            .collect(
                Collectors.toMap(
                    t -> t.matrix().name(),
                    t -> new Adaptation.Adapter(t.a(), t.b(), t.scale(), t.transposed()))),
        rows.stream()
            .collect(
                Collectors.toMap(
                    TokenRows::matrix,
                    r -> new Adaptation.Rows(adapters.get(r.name()), r.tokens()))));
  }

  List<Target> targets() {
    return targets;
  }

  List<Copy> copies() {
    return copies;
  }

  /** The adapted matrices in a vector of the model's layout. */
  DeviceVector[] matricesIn(DeviceVector model) {
    return targets.stream().map(t -> model.slice(t.matrix())).toArray(DeviceVector[]::new);
  }

  /** Where the {@link #copies} belong in such a vector. */
  DeviceVector[] originalsIn(DeviceVector model) {
    return copies.stream().map(c -> model.slice(c.original, c.size)).toArray(DeviceVector[]::new);
  }

  /** Whether there are only adapters of hidden matrices, whose products a frozen model reports. */
  boolean onlyHidden() {
    return onlyHidden;
  }
}
