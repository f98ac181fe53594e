package org.estafette.algorithm.model;

import org.apiguardian.api.API;
import org.estafette.algorithm.data.Batch;
import org.estafette.device.DeviceVector;

/** A classifier of rows whose loss can be differentiated with respect to its inputs. */
@API(status = API.Status.STABLE)
public interface InputGradients extends Model {
  /**
   * The gradient of each row's own loss, which does not depend on the size of the batch.
   *
   * @param into B×D numbers, row-major; overwritten with ∂loss(row)/∂features
   */
  void inputGradient(Batch.Rows rows, DeviceVector parameters, float[] into);

  /**
   * The likeliest class of each row; of several, the lowest.
   *
   * @param into B classes; overwritten
   */
  void predict(Batch.Rows rows, DeviceVector parameters, int[] into);
}
