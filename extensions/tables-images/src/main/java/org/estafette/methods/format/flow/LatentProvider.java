package org.estafette.methods.format.flow;

import com.google.auto.service.AutoService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.train.DataTransform;
import org.estafette.algorithm.train.DataTransformProvider;
import org.estafette.methods.data.KnownFlow;
import org.estafette.methods.flow.Flow;
import org.estafette.methods.transform.Ball;
import org.estafette.methods.transform.LatentPerturbation;
import org.estafette.methods.transform.LatentPerturbation.Plan;

/** Provides a {@link LatentPerturbation}, with the flow of a file or of the dataset. */
public abstract sealed class LatentProvider implements DataTransformProvider {
  private static final Option<String> FLOW =
      Option.text(
              "latent.flow",
              "",
              "A safetensors file with a normalizing flow. Empty: the flow of data.kind = warped.")
          .in(Scope.FILE);
  private static final Option<Ball> NORM =
      Option.choice("latent.norm", Ball.L2, "The norm that epsilon limits: \"l2\" or \"linf\".");

  abstract Plan plan(OptionValues options);

  @Override
  public DataTransform create(Dataset data, OptionValues options) {
    return forWorkers(data, options).get();
  }

  @Override
  public Supplier<DataTransform> forWorkers(Dataset data, OptionValues options) {
    Flow flow = flow(data, options.get(FLOW));
    return () -> new LatentPerturbation(data, flow, plan(options));
  }

  private static Flow flow(Dataset data, String file) {
    int width = LatentPerturbation.width(data);
    if (file.isEmpty()) {
      if (data instanceof KnownFlow known) {
        return known.flow();
      }
      throw new IllegalArgumentException(
          "this data has no flow of its own (expected a safetensors file in data.latent.flow)");
    }
    Path path = Path.of(file);
    if (!Files.isRegularFile(path)) {
      throw new IllegalArgumentException(
          "there is no file "
              + path.toAbsolutePath()
              + " (expected a flow); say where it is with --set data.latent.flow=FILE");
    }
    try {
      return FlowFile.read(path, width);
    } catch (IOException e) {
      throw new IllegalArgumentException("data.latent.flow: " + e.getMessage(), e);
    }
  }

  @AutoService(DataTransformProvider.class)
  public static final class Noise extends LatentProvider {
    private static final Option<Double> EPSILON =
        Option.number(
            "latent-noise.epsilon", 8.0, Range.above(0), "Largest norm of a row's perturbation.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "latent-noise",
          "Moves rows or images at random in the latent space of a flow.",
          FLOW,
          NORM,
          EPSILON);
    }

    @Override
    Plan plan(OptionValues options) {
      return Plan.random(options.get(NORM), options.get(EPSILON));
    }
  }

  @AutoService(DataTransformProvider.class)
  public static final class Adversarial extends LatentProvider {
    private static final Option<Double> EPSILON =
        Option.number(
            "latent-adversarial.epsilon",
            1.0,
            Range.above(0),
            "Largest norm of a row's perturbation.");
    private static final Option<Integer> STEPS =
        Option.integer(
            "latent-adversarial.steps",
            3,
            Range.within(1, 1000),
            "Steps of the search for a batch.");
    private static final Option<Double> RATE =
        Option.number("latent-adversarial.rate", 0.5, Range.above(0), "Norm of one such step.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
          "latent-adversarial",
          "Moves rows or images towards a higher loss in the latent space of a flow.",
          FLOW,
          NORM,
          EPSILON,
          STEPS,
          RATE);
    }

    @Override
    Plan plan(OptionValues options) {
      return new Plan(
          options.get(NORM), options.get(EPSILON), options.get(STEPS), options.get(RATE));
    }
  }
}
