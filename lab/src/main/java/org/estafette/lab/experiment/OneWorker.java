package org.estafette.lab.experiment;

import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LearningRate;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.memory.Float32Vector;

/** A single optimizer that takes so many steps at a constant learning rate. */
public record OneWorker(InnerOptimizer optimizer, double rate, int batch, int steps) {
  /** Trains the model from the weights of that seed. The caller closes the trainer. */
  public DeviceTrainer train(Device device, Model model, Dataset data, long seed) {
    TrainerOptions options = TrainerOptions.of(optimizer, LearningRate.constant(rate));
    DeviceTrainer trainer = new DeviceTrainer(device, model, data, batch, options);
    Float32Vector x = Float32Vector.allocate(trainer.dimension());
    model.initialize(x, seed);
    trainer.load(x);
    trainer.train(new TrainOrder(steps, 0, 0, 0, 1), () -> false);
    return trainer;
  }
}
