package org.estafette.lab.experiment.model;

import java.util.stream.IntStream;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.RowTable;
import org.estafette.device.DeviceVector;
import org.estafette.methods.model.modular.ModularNetwork;

/** The area under the ROC curve: how often a row of class 1 scores above one of class 0. */
final class Auc {
  private Auc() {}

  /** Ties count half. */
  static double of(double[] scores, int[] labels) {
    double[] positives = ofClass(1, scores, labels);
    double[] negatives = ofClass(0, scores, labels);
    double above = 0;
    for (double positive : positives) {
      for (double negative : negatives) {
        above += (1 + Math.signum(positive - negative)) / 2;
      }
    }
    return above / positives.length / negatives.length;
  }

  /** The AUC of a network's probabilities for two classes. */
  static double of(ModularNetwork network, DeviceVector parameters, RowTable table) {
    Batch.Rows rows = new Batch.Rows(table.rows(), table.width(), table.features(), table.labels());
    float[] both = new float[2 * table.rows()];
    network.probabilities(rows, parameters, both);
    return of(
        IntStream.range(0, table.rows()).mapToDouble(r -> both[2 * r + 1]).toArray(),
        table.labels());
  }

  private static double[] ofClass(int label, double[] scores, int[] labels) {
    return IntStream.range(0, labels.length)
        .filter(r -> labels[r] == label)
        .mapToDouble(r -> scores[r])
        .toArray();
  }
}
