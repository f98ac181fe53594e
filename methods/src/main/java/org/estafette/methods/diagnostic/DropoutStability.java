package org.estafette.methods.diagnostic;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.diagnostic.Diagnostic;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Texts;

/**
 * By how much the loss rises when each hidden layer keeps only the first half of its units, whose
 * outgoing weights are doubled (Shevchenko and Mondelli, arXiv 1912.10095). Of an odd number N, the
 * smaller half k is kept, and scaled by N/k.
 */
@AutoService(Diagnostic.class)
public final class DropoutStability implements Diagnostic {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("dropout-stability", "The rise of the loss without half of the units.");
  }

  @Override
  public boolean comparesRuns() {
    return false;
  }

  @Override
  public void check(Model model) {
    HiddenUnits.of(model);
  }

  @Override
  public Finding measure(Subject subject) {
    MlpConfig config = HiddenUnits.of(subject.model());
    Float32Vector whole = subject.solutions().getFirst();
    Float32Vector dropped = HiddenUnits.copy(whole);
    for (int layer = 0; layer < config.layers() - 1; layer++) {
      new HiddenUnits(config, layer).keepHalf(whole, dropped, 0);
    }
    double before = subject.loss().applyAsDouble(whole);
    double after = subject.loss().applyAsDouble(dropped);
    String text =
        Texts.format(
            "%.4f nats: the loss is %.4f with all units, and %.4f with half of them",
            after - before, before, after);
    return new Finding(text, after - before, List.of(before, after));
  }
}
