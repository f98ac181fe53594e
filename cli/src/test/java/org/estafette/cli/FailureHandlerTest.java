package org.estafette.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import org.estafette.cli.model.ExportCommand;
import org.estafette.cli.node.NodeCommand;
import org.estafette.cli.train.TrainCommand;
import org.estafette.device.DeviceLostException;
import org.estafette.device.DeviceMemoryException;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class FailureHandlerTest {
  private static int status(Exception thrown) {
    return new FailureHandler()
        .handleExecutionException(thrown, new CommandLine(new TrainCommand()), null);
  }

  @Test
  void aFullDiskShouldEndARunAndNotBeTakenForUnreadableData() {
    IOException full = new IOException("metrics.jsonl: No space left on device");
    assertThat(status(full)).isEqualTo(7);
    assertThat(status(new ExecutionException(new UncheckedIOException(full)))).isEqualTo(7);
    assertThat(status(new IOException("Disc quota exceeded"))).isEqualTo(7);
    assertThat(status(new IOException("There is not enough space on the disk"))).isEqualTo(7);
    assertThat(status(new IOException("metrics.jsonl: Permission denied"))).isEqualTo(3);
  }

  @Test
  void shouldReportALostGpuAsTheCauseOfAWorkerFailure() {
    DeviceLostException lost = new DeviceLostException(new IllegalStateException("error 700"));
    assertThat(status(new IllegalStateException("worker cannot train", lost))).isEqualTo(7);
  }

  @Test
  void aShortageOfMemoryShouldNotBeTakenForABug() {
    assertThat(status(new DeviceMemoryException("cpu: a stage needs more"))).isEqualTo(7);
  }

  private static String adviceOnAFullDisk(Object command) {
    PrintStream err = System.err;
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    try {
      System.setErr(new PrintStream(said, true, StandardCharsets.UTF_8));
      new FailureHandler()
          .handleExecutionException(
              new IOException("No space left on device"), new CommandLine(command), null);
    } finally {
      System.setErr(err);
    }
    return said.toString(StandardCharsets.UTF_8);
  }

  @Test
  void onlyACommandThatCanResumeShouldBeToldTo() {
    assertThat(adviceOnAFullDisk(new TrainCommand())).contains("--resume");
    assertThat(adviceOnAFullDisk(new NodeCommand()))
        .contains("start the node again")
        .doesNotContain("--resume");
    assertThat(adviceOnAFullDisk(new ExportCommand())).doesNotContain("--resume");
  }
}
