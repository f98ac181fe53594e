package org.estafette.algorithm.data;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.OptionValues;

/** The order in which the samples stand in the data, for data that its author has arranged. */
public record StoredOrder() implements DataOrder {
  @Override
  public Arrangement arrange(Samples samples, long seed) {
    return (epoch, position) -> position;
  }

  @AutoService(DataOrderProvider.class)
  public static final class Provider implements DataOrderProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("stored", "As in the files, in every epoch.");
    }

    @Override
    public DataOrder create(OptionValues options) {
      return new StoredOrder();
    }
  }
}
