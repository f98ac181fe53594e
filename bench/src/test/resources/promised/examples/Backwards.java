package org.example;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.data.DataOrder;
import org.estafette.algorithm.data.DataOrderProvider;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;

/** A data order that goes from the last sample to the first. */
@AutoService(DataOrderProvider.class)
public final class Backwards implements DataOrderProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("backwards", "From the last sample to the first.");
  }

  @Override
  public DataOrder create(OptionValues options) {
    return (samples, seed) -> (epoch, position) -> samples.count() - 1 - position;
  }
}
