package org.estafette.extension.tables;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.RowTable;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModularModel;
import org.estafette.algorithm.table.TableDataset;
import org.estafette.algorithm.table.TableSchema;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.format.data.table.PredictionTable;
import org.estafette.memory.Float32Vector;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.Processors;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.model.ConfiguredModel;

/** Applies the model in a checkpoint to a table. It needs none of the data that trained it. */
final class TablePredictor {
  private TablePredictor() {}

  /**
   * The probability of each class for each row, row-major.
   *
   * @param config of the checkpoint's run
   * @throws ConfigException if its model gives no probabilities
   */
  static float[] probabilities(
      RunConfig config, StoredCheckpoint checkpoint, TableSchema schema, PredictionTable table)
      throws IOException {
    int[] zeros = new int[table.rows()];
    RowTable rows = new RowTable(schema.width(), table.features(), zeros, zeros);
    TableDataset data = TableDataset.ofSites(schema, rows, rows, config.seed());
    try (WorkerDevices devices = WorkerDevices.open(Processors.CPU, _ -> {})) {
      Device device = devices.of(0);
      try (Model model =
              ConfiguredModel.architecture(
                  config.model(), data, device, ConfiguredModel.limits(config.model(), 1, false));
          DeviceArena memory = device.allocate("parameters", model.layout().length())) {
        if (!(model instanceof ModularModel network)) {
          throw new ConfigException(
              "predict with model.kind = "
                  + config.model().kind().name()
                  + " (expected modn or multimodn)");
        }
        Float32Vector parameters = Float32Vector.allocate(model.layout().length());
        checkpoint.readModel(model.layout(), parameters, UnaryOperator.identity());
        device.upload(parameters, memory.all());
        float[] probabilities =
            new float[Math.multiplyExact(table.rows(), schema.classes().size())];
        Batch.Rows batch = new Batch.Rows(table.rows(), schema.width(), table.features(), zeros);
        network.probabilities(batch, memory.all(), probabilities);
        return probabilities;
      }
    }
  }
}
