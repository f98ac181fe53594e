package org.estafette.lab.experiment.compression;

import static java.util.Map.entry;

import java.util.Map;
import org.estafette.lab.experiment.MethodClaims;

/** What is claimed of a compression method. */
public interface CompressionClaims extends MethodClaims {
  static Map<String, MethodClaims> all() {
    return Map.ofEntries(
        entry("BinGrad-b", new BinGradClaims()),
        entry("D-QSGD", new DifferentDataClaims()),
        entry("error feedback", new ErrorFeedbackClaims()),
        entry("LASER", new LaserClaims()),
        entry("LessBit", new LessBitClaims()),
        entry("ORQ", new OrqClaims()),
        entry("PowerSGD", new PowerSgdClaims()),
        entry("SparseLoCo", new SparseLoCoClaims()),
        entry("step-ahead error feedback", new StepAheadClaims()),
        entry("Streaming DiLoCo", new StreamingClaims()));
  }
}
