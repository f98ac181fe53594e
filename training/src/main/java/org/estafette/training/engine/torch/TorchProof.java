package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.estafette.algorithm.model.Sampler;
import org.estafette.memory.Float32Vector;
import org.estafette.training.machine.ConfiguredThreads;
import org.estafette.training.machine.DeviceProof;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.machine.SamplingSpeed;
import org.estafette.training.python.Gpus;

/**
 * Has a device of PyTorch compute the {@link ProofModel}.
 *
 * <p>It also checks dequantization, two steps of AdamW, two sampled answers, and the choice among
 * 151,936 tokens.
 */
final class TorchProof {
  private TorchProof() {}

  /** Replaces the process's model, which must no longer be needed. */
  static DeviceProof of(TorchProcess process, TorchDevice device) {
    List<String> identity = new ArrayList<>(List.of("torch", process.versions().toString()));
    identity.addAll(List.of(device.name(), device.title(), device.build()));
    // The machines of a cluster share their cache, and each calls its card cuda:0.
    identity.add(device.uuid());
    identity.addAll(device.options());
    Gpus.present().forEach(gpu -> identity.add(gpu.driver()));
    identity.add(process.python().toString()); // Two installations of one version may differ.
    return new DeviceProof(
        identity,
        device.precision(),
        (model, gradient) -> {
          Replica replica = load(process, device, 1, model);
          process.ask(Map.of("op", "check", "replica", 0));
          return replica.gradient(new StepInput.Examples(model.batch()), gradient);
        });
  }

  /** The speed of that device on that model. */
  static double tokensPerSecond(
      TorchProcess process, TorchDevice device, int threads, ProofModel model) {
    Replica replica = load(process, device, threads, model);
    Float32Vector gradient = Float32Vector.allocate(model.parameters().length());
    return model.tokensPerSecond(
        () -> replica.gradient(new StepInput.Examples(model.batch()), gradient));
  }

  /** How fast that device samples, and by which slow paths. */
  static String sampling(TorchProcess process, TorchDevice device) {
    ProofModel model = ProofModel.forSpeed(false);
    var _ = load(process, device, ConfiguredThreads.processors(), model);
    SequencedSet<String> found = new LinkedHashSet<>();
    Replica.Requests watched =
        (request, data, into) -> {
          JsonNode answer = process.ask(request, data, into);
          found.addAll(TorchProcess.texts(answer.path("slow_paths")));
          return answer;
        };
    Sampler sampler = new Replica(0, watched, () -> {}).sampler(model.architecture().vocabulary());
    found.addFirst(
        SamplingSpeed.of(model.batch().length(), prompts -> sampler.likeliest(prompts, Set.of())));
    return String.join("; ", found);
  }

  /** Gives the process that model on that device, with its parameters. */
  private static Replica load(
      TorchProcess process, TorchDevice device, int threads, ProofModel model) {
    process.use(device, threads);
    Passes passes = new Passes(model.batch().tokens(), false);
    process.build(
        Recipe.of(model.architecture().content(), model.adapters()), model.base(), passes);
    Replica replica = new Replica(0, process::ask, () -> {});
    replica.put(model.parameters());
    return replica;
  }
}
