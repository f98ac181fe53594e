package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;

@AutoService(CodecProvider.class)
public final class FourBitProvider extends QuantizedProvider {
  public FourBitProvider() {
    super(4);
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("4-bit", "Rounded to 4 bits per element.")
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }
}
