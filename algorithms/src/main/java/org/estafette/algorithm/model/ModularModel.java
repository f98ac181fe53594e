package org.estafette.algorithm.model;

import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;

/**
 * A classifier of tables with a module for each column or modality. A worker trains only the
 * modules whose columns its shard has, and a row needs only some of them to be classified.
 */
public interface ModularModel extends Model {
  /**
   * The probability of each class for each row. The labels are not read.
   *
   * @param into rows × classes, row-major
   */
  void probabilities(Batch.Rows batch, DeviceVector parameters, float[] into);
}
