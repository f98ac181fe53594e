package org.estafette.algorithm.train;

import com.google.auto.service.AutoService;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.MethodProvider;
import org.estafette.algorithm.method.OptionValues;

/**
 * Creates a data transform; {@code estafette.data.transform} gives its name, or names its class.
 */
@API(status = API.Status.STABLE)
public interface DataTransformProvider extends MethodProvider {
  /**
   * A transform for one worker.
   *
   * @param data whose batches it gets
   * @throws IllegalArgumentException if it cannot change such batches; the message should say why
   */
  DataTransform create(Dataset data, OptionValues options);

  /**
   * Makes the transform of each worker of a node. Override it to read once what they share.
   *
   * @throws IllegalArgumentException as {@link #create}
   */
  default Supplier<DataTransform> forWorkers(Dataset data, OptionValues options) {
    return () -> create(data, options);
  }

  @AutoService(DataTransformProvider.class)
  final class None implements DataTransformProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("none", "Batches stay as they are.");
    }

    @Override
    public DataTransform create(Dataset data, OptionValues options) {
      return DataTransform.NONE;
    }
  }
}
