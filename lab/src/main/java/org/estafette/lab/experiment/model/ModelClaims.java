package org.estafette.lab.experiment.model;

import static java.util.Map.entry;

import java.util.Map;
import org.estafette.lab.experiment.MethodClaims;

/** What is claimed of a model, a loss, a data order, a data transform or a diagnostic. */
public interface ModelClaims extends MethodClaims {
  static Map<String, MethodClaims> all() {
    return Map.ofEntries(
        entry("dropout stability and connectivity", new ConnectivityClaims()),
        entry("convex ReLU training", new ConvexReluClaims()),
        entry("core and full model", new CoreClaims()),
        entry("curricula", new CurriculumClaims()),
        entry("FedBR", new FedBrClaims()),
        entry("latent perturbations", new LatentPerturbationClaims()),
        entry("MoDN", new ModnClaims()),
        entry("MultiModN", new MultiModnClaims()),
        entry("Noisy Softmax", new NoisySoftmaxClaims()),
        entry("D-SGD at a saddle point", new SaddlePointClaims()),
        entry("optimizer tunability", new TunabilityClaims()),
        entry("WAFL", new WaflClaims()));
  }
}
