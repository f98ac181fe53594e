package org.estafette.algorithm.codec;

import com.google.auto.service.AutoService;
import java.lang.foreign.MemorySegment;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;

/** Sends pushes unencoded. */
@AutoService(CodecProvider.class)
public final class NoneProvider implements CodecProvider {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("none", "Float32.");
  }

  @Override
  public PushCodec create(Request request) {
    return new PushCodec() {
      @Override
      public long maxBytes() {
        return 0;
      }

      @Override
      public long encode(Float32Vector push, long key, MemorySegment to) {
        return AS_IS;
      }
    };
  }

  @Override
  public void decode(MemorySegment from, Layout layout, Float32Vector into) {
    throw new IllegalArgumentException("bytes=" + from.byteSize() + " (expected none)");
  }
}
