package org.estafette.methods.model.modular;

import java.util.Arrays;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.model.InitialValues;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.model.ModularModel;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Coverage;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.notice.Texts;

/**
 * The network of MoDN and MultiModN. A row begins with the trainable state s₀. Each encoder for
 * which it has a value x changes the state, s ← s + W₂·relu(W₁·[s; x]), and the others are skipped.
 * With M encoders, the training loss of a row is
 *
 * <pre>
 * errorWeight · Σₜ CE(decoder(sₜ)) / (M + 1)  +  0.01 · changeWeight · Σₜ ‖sₜ − sₜ₋₁‖² / M
 * </pre>
 *
 * Predictions and {@link #score} use the last state, with the encoders in the order of the table.
 *
 * <p>Each row takes its own way through small matrices, so the worker's thread computes it,
 * whatever the device is.
 *
 * <p>The state has 16 numbers by default, and a decoder turns it into probabilities. Training
 * decodes at every step. An encoder of {@code modn} reads one column, in a random order for each
 * row. One of {@code multimodn} reads a modality, in a fixed order unless {@code
 * model.multimodn.shuffle} is set. A modality is skipped if all its cells are empty, and an empty
 * cell beside filled ones counts as its column's mean, or as no category. An encoder that no site
 * has trained leaves the state as it is.
 */
public final class ModularNetwork implements ModularModel {
  private final Device device;
  private final ModularConfig config;
  private final TableDataset data;
  private final Layout layout;
  private final RowPass pass;
  private float[] values = {};
  private float[] slopes = {};

  /**
   * @param data tells which columns each shard has
   */
  public ModularNetwork(Device device, ModularConfig config, TableDataset data) {
    this.device = device;
    this.config = config;
    this.data = data;
    this.layout = config.layout();
    this.pass = new RowPass(config, layout);
  }

  /**
   * The table that a provider is asked to make a model for.
   *
   * @throws IllegalArgumentException if the data is something else
   */
  static TableDataset table(ModelProvider.Request request) {
    if (request.dataset() instanceof TableDataset table) {
      return table;
    }
    throw new IllegalArgumentException(
        "it needs the columns of a table, but estafette.data.kind provides other data; train on a"
            + " CSV or Parquet file with a label, or choose another model.kind");
  }

  @Override
  public Layout layout() {
    return layout;
  }

  /** W₂ begins at 0, so an encoder that nobody has trained leaves the state as it is. */
  @Override
  public void initialize(Float32Vector parameters, long seed) {
    parameters.fill(0);
    InitialValues.normal(parameters, layout, ModularConfig.STATE, 0.1, seed);
    double ofState = 1 / Math.sqrt(config.state());
    InitialValues.normal(parameters, layout, ModularConfig.DECODER + ".weight", ofState, seed);
    for (int e = 0; e < config.encoders().size(); e++) {
      String name = ModularConfig.first(e) + ".weight";
      InitialValues.normal(parameters, layout, name, ofState, seed);
      // The few values of a cell would drown in the many of the state.
      double louder = 1 / (ofState * Math.sqrt(config.encoders().get(e).columns().size()));
      Float32Vector weight = parameters.view(layout.get(name));
      for (long i = (long) config.state() * config.hidden(); i < weight.length(); i++) {
        weight.set(i, louder * weight.get(i));
      }
    }
  }

  /** The initial state, the decoder, and the encoders of the columns that the shard has. */
  @Override
  public Coverage coverage(int shard) {
    Coverage.Builder covered = Coverage.builder().tensor(layout.get(ModularConfig.STATE));
    add(covered, ModularConfig.DECODER);
    for (int e = 0; e < config.encoders().size(); e++) {
      if (config.encoders().get(e).columns().stream().anyMatch(c -> data.has(shard, c))) {
        add(covered, ModularConfig.first(e));
        add(covered, ModularConfig.second(e));
      }
    }
    return covered.build();
  }

  private void add(Coverage.Builder covered, String layer) {
    covered.tensor(layout.get(layer + ".weight")).tensor(layout.get(layer + ".bias"));
  }

  @Override
  public double lossAndGradient(Batch batch, DeviceVector parameters, DeviceVector gradient) {
    Batch.Rows rows = begin(batch, parameters);
    if (slopes.length == 0) {
      slopes = new float[values.length];
    }
    Arrays.fill(slopes, 0);
    long key = key(rows);
    double sum = 0;
    for (int row = 0; row < rows.size(); row++) {
      encodeForTraining(rows, row, key);
      sum += pass.lossAndGradient(label(rows, row), values, slopes, 1.0 / rows.size());
    }
    device.upload(slopes, 0, slopes.length, gradient);
    return sum / rows.size();
  }

  @Override
  public double loss(Batch batch, DeviceVector parameters) {
    Batch.Rows rows = begin(batch, parameters);
    long key = key(rows);
    double sum = 0;
    for (int row = 0; row < rows.size(); row++) {
      encodeForTraining(rows, row, key);
      sum += pass.loss(label(rows, row), values);
    }
    return sum / rows.size();
  }

  @Override
  public Score score(Batch batch, DeviceVector parameters) {
    Batch.Rows rows = begin(batch, parameters);
    double sum = 0;
    int correct = 0;
    for (int row = 0; row < rows.size(); row++) {
      int label = label(rows, row);
      pass.read(rows, row);
      pass.encode(values);
      sum += pass.predict(label, values);
      correct += mostLikely(pass.probabilities()) == label ? 1 : 0;
    }
    return new Score(sum / rows.size(), (double) correct / rows.size());
  }

  @Override
  public void probabilities(Batch.Rows batch, DeviceVector parameters, float[] into) {
    Batch.Rows rows = begin(batch, parameters);
    int classes = config.schema().classes().size();
    for (int row = 0; row < rows.size(); row++) {
      pass.read(rows, row);
      pass.encode(values);
      pass.predict(0, values);
      System.arraycopy(pass.probabilities(), 0, into, row * classes, classes);
    }
  }

  @Override
  public boolean acceptsSmallerBatches() {
    return true;
  }

  private void encodeForTraining(Batch.Rows rows, int row, long key) {
    pass.read(rows, row);
    if (config.shuffles()) {
      pass.shuffle(CounterRandom.key(key, row));
    }
    pass.encode(values);
  }

  /** Orders follow from the batch, so a resumed run repeats them, but another epoch does not. */
  private static long key(Batch.Rows rows) {
    long key = 0;
    for (int i = 0; i < rows.size() * rows.width(); i++) {
      key = 31 * key + Float.floatToIntBits(rows.features()[i]);
    }
    return key;
  }

  /** Ties go to the lower class; −1 for NaN. */
  private static int mostLikely(float[] probabilities) {
    int best = 0;
    for (int c = 1; c < probabilities.length; c++) {
      best = probabilities[c] > probabilities[best] ? c : best;
    }
    return Float.isNaN(probabilities[best]) ? -1 : best;
  }

  private Batch.Rows begin(Batch batch, DeviceVector parameters) {
    int width = config.schema().width();
    if (!(batch instanceof Batch.Rows rows) || rows.width() != width || rows.size() < 1) {
      throw new IllegalArgumentException(
          "a batch of another form (expected at least one row of " + width + " features)");
    }
    if (values.length == 0) {
      values = new float[(int) layout.length()];
    }
    device.download(parameters, values, values.length);
    return rows;
  }

  private int label(Batch.Rows rows, int row) {
    int label = rows.labels()[row];
    int classes = config.schema().classes().size();
    if (label < 0 || label >= classes) {
      throw new IllegalArgumentException(
          Texts.format("label %d of row %d (expected 0 … %d)", label, row, classes - 1));
    }
    return label;
  }

  @Override
  public void close() {}
}
