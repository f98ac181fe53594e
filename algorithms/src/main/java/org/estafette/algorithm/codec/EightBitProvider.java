package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;

@AutoService(CodecProvider.class)
public final class EightBitProvider extends QuantizedProvider {
  public EightBitProvider() {
    super(8);
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("8-bit", "Rounded to 8 bits per element.")
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }
}
