package org.estafette.lab.experiment.optimizer;

import static java.util.Map.entry;

import java.util.Map;
import org.estafette.lab.experiment.MethodClaims;

/** What is claimed of an optimizer, a schedule or a source of gradients. */
public interface OptimizerClaims extends MethodClaims {
  static Map<String, MethodClaims> all() {
    return Map.ofEntries(
        entry("EMA of the weights", new AveragingClaims()),
        entry("coordinate clipping", new CoordinateClippingClaims()),
        entry("critical delay", new CriticalDelayClaims()),
        entry("Δ-SGD", new DeltaSgdClaims()),
        entry("Entropy-SGD", new EntropySgdClaims()),
        entry("FedMom", new FedMomClaims()),
        entry("FedAdagrad, FedAdam, FedYogi", new FedOptClaims()),
        entry("LARS, CLARS, LAMB", new LarsClaims()),
        entry("LocalNewton, GIANT", new NewtonClaims()),
        entry("quadratic synchronization", new QuadraticSyncClaims()),
        entry("RSGD", new ResidualSgdClaims()),
        entry("SAVIC", new SavicClaims()),
        entry("tpSGD", new TargetProjectionClaims()),
        entry("ZO-ProxSVRG, ZO-ProxSAGA", new ZerothOrderClaims()));
  }
}
