package org.estafette.bench.gpu;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.device.AttentionShape;
import org.estafette.device.DeviceVector;

/** Collects cases whose data comes from one seed. */
abstract class Cases {
  final Numbers numbers;
  final List<Case> cases = new ArrayList<>();

  Cases(long seed) {
    this.numbers = new Numbers(seed);
  }

  void add(String name, Consumer<Side> work) {
    cases.add(new Case(name, work, false));
  }

  /** Adds an attention with its gradient. */
  void attention(AttentionShape a) {
    long n = (long) a.rows() * a.width();
    long inputs = (long) a.rows() * a.inputWidth();
    float[] x = numbers.normal(inputs);
    float[] d = numbers.normal(n);
    add(
        "attention " + a.toString().replace("AttentionShape", ""),
        s -> {
          DeviceVector out = s.empty(n);
          DeviceVector kept = s.empty(s.device.attentionKept(a));
          DeviceVector qkv = s.of(x);
          s.device.attention(out, kept, qkv, a);
          s.result(out);
          DeviceVector dQkv = s.empty(inputs);
          DeviceVector scratch = s.empty(s.device.attentionScratch(a));
          s.device.attentionBackward(dQkv, s.of(d), out, kept, qkv, scratch, a);
          s.result(dQkv);
        });
  }
}
