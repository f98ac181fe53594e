package org.estafette.methods.transform;

import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.InputGradients;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.device.DeviceVector;

/** A worker's batch in float64, which a transform moves, and the model's loss on it. */
final class HostRows {
  private double[][] values = new double[0][];
  private Batch.Rows probe = Batch.Rows.of(0, 0);
  private float[] gradient = new float[0];

  /**
   * The features of the data's rows.
   *
   * @throws IllegalArgumentException if they cannot be moved by small steps
   */
  static int width(Dataset data) {
    if (!(data.newBatch(1) instanceof Batch.Rows rows)) {
      throw new IllegalArgumentException(
          "the data is tokens, which cannot be moved by small steps (expected rows of numbers, or"
              + " images); token-noise perturbs text");
    }
    if (data instanceof TableDataset table) {
      checkCells(table, rows);
    }
    return rows.width();
  }

  private static void checkCells(TableDataset table, Batch.Rows one) {
    if (!table.schema().columns().stream().allMatch(TableSchema.Column::isNumeric)) {
      throw unmovable("categories");
    }
    for (int shard = 0; shard < table.shards(); shard++) {
      for (long row = 0; row < table.samples(shard); row++) {
        table.copySample(shard, row, row, one, 0);
        for (float cell : one.features()) {
          if (Float.isNaN(cell)) {
            throw unmovable("empty cells");
          }
        }
      }
    }
  }

  private static IllegalArgumentException unmovable(String cells) {
    return new IllegalArgumentException(
        "the table has "
            + cells
            + ", which cannot be moved by small steps (expected a number in every cell)");
  }

  /**
   * The model without the loss that wraps it.
   *
   * @throws IllegalArgumentException if it has no gradients with respect to its inputs
   */
  static InputGradients classifier(Model model) {
    return switch (model) {
      case InputGradients classifier -> classifier;
      case LossModel wrapped -> classifier(wrapped.model());
      default ->
          throw new IllegalArgumentException(
              model.getClass().getName()
                  + " has no gradients with respect to its inputs (expected mlp, logistic, convnet,"
                  + " or a model of your own that implements InputGradients)");
    };
  }

  /** The batch's features as [B][D]; valid until the next call. */
  double[][] read(Batch.Rows batch) {
    if (probe.size() != batch.size()) {
      values = new double[batch.size()][batch.width()];
      probe = Batch.Rows.of(batch.size(), batch.width());
      gradient = new float[batch.size() * batch.width()];
    }
    widen(batch.features(), values);
    System.arraycopy(batch.labels(), 0, probe.labels(), 0, batch.size());
    return values;
  }

  /** Writes back what {@link #read} returned. */
  void write(Batch.Rows batch) {
    narrow(values, batch.features());
  }

  /** Makes the loss take the model's predictions for labels. */
  void usePredictions(Batch.Rows batch, Model model, DeviceVector parameters) {
    classifier(model).predict(batch, parameters, probe.labels());
  }

  /** The model's own loss, with the labels of the batch that was read. */
  InputLoss loss(Model model, DeviceVector parameters) {
    InputGradients classifier = classifier(model);
    return (rows, into) -> {
      narrow(rows, probe.features());
      classifier.inputGradient(probe, parameters, gradient);
      widen(gradient, into);
    };
  }

  private static void widen(float[] from, double[][] to) {
    int at = 0;
    for (double[] row : to) {
      for (int i = 0; i < row.length; i++) {
        row[i] = from[at++];
      }
    }
  }

  private static void narrow(double[][] from, float[] to) {
    int at = 0;
    for (double[] row : from) {
      for (double value : row) {
        to[at++] = (float) value;
      }
    }
  }
}
