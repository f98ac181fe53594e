package org.example;

import java.nio.file.Path;
import org.estafette.Estafette;
import org.estafette.Progress;
import org.estafette.Training;
import org.estafette.TrainingConfig;
import org.estafette.TrainingResult;

/** Trains on a text, from a program of its own. */
public final class TrainBook {
  private TrainBook() {}

  /** Arguments: a configuration, the text, and a new folder for the run. */
  public static void main(String[] args) throws Exception {
    TrainingConfig config =
        TrainingConfig.read(Path.of(args[0]))
            .set("data.path", Path.of(args[1]))
            .set("workers.count", 2)
            .folder(Path.of(args[2]))
            .onProgress(TrainBook::print);
    try (Training training = Estafette.train(config)) {
      TrainingResult result = training.await();
      System.out.println("model: " + result.checkpoint());
      System.out.println("validation loss: " + result.summary().validationLoss());
    }
  }

  private static void print(Progress now) {
    System.out.printf(
        "%,d of %,d tokens, loss %.2f%n", now.tokens(), now.budget(), now.trainLoss());
  }
}
