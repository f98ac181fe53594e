package org.estafette;

import java.io.IOException;
import org.apiguardian.api.API;

/**
 * Trains a model on workers in this process.
 *
 * <pre>{@code
 * TrainingConfig config =
 *     TrainingConfig.defaults()
 *         .set("data.path", Path.of("book.txt"))
 *         .set("tokens", 1_000_000)
 *         .onProgress(p -> System.out.println(p.tokens() + " tokens, loss " + p.trainLoss()));
 * try (Training training = Estafette.train(config)) {
 *   TrainingResult result = training.await();
 *   System.out.println(result.checkpoint() + " " + result.summary().validationLoss());
 * }
 * }</pre>
 */
@API(status = API.Status.STABLE)
public final class Estafette {
  private Estafette() {}

  /**
   * Starts a run, and returns when its workers are about to begin. Other machines can join it just
   * like a run of {@code estafette train}.
   *
   * @throws org.estafette.training.config.setting.ConfigException if a setting cannot be used, or
   *     if this JVM lacks a flag; the message says which, and what is expected
   * @throws IOException if the data cannot be read or the run's folder cannot be written
   */
  public static Training train(TrainingConfig config) throws IOException {
    return Training.start(config, _ -> {});
  }
}
