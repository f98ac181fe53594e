package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;

@AutoService(CodecProvider.class)
public final class OneBitProvider extends BinProvider {
  public OneBitProvider() {
    super(1);
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("1-bit", "Rounded to bin means within each block, 1 bit per element.")
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }
}
