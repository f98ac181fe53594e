package org.estafette.methods.diagnostic;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.diagnostic.Diagnostic;
import org.estafette.algorithm.method.MethodInfo;

/**
 * The barrier of the loss on the straight line between two solutions. Where there is none, their
 * parameters can be averaged.
 */
@AutoService(Diagnostic.class)
public final class LineBarrier implements Diagnostic {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of("line-barrier", "The rise of the loss on the line between two runs.");
  }

  @Override
  public boolean comparesRuns() {
    return true;
  }

  @Override
  public Finding measure(Subject subject) {
    return Barrier.along(subject.solutions(), subject);
  }
}
