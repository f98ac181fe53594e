package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;

@AutoService(CodecProvider.class)
public final class TwoBitProvider extends BinProvider {
  public TwoBitProvider() {
    super(2);
  }

  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("2-bit", "Rounded to bin means within each block, 2 bits per element.")
        .only(StrategyKind.ASYNC, StrategyKind.SYNC);
  }
}
