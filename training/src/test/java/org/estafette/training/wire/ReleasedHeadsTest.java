package org.estafette.training.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.training.config.Releases;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Update heads are compatible with nodes of the first release. */
final class ReleasedHeadsTest {
  private static final Lease PAYLOAD = Lease.unpooled(Float32Vector.allocate(4));

  static List<String> released() throws IOException {
    return Files.readAllLines(Releases.FOLDER.resolve("d8cf15c/update-heads.hex"));
  }

  /** The head that the release wrote, by its name in the fixture. */
  private static Update named(String name) {
    Header push = new Header(7, PeerId.worker(3), 2, 11, 5, 42, 9);
    Header model = new Header(Long.MAX_VALUE, PeerId.SERVER, 0, Long.MIN_VALUE, 5, 42, 9);
    TrainOrder order = new TrainOrder(20, 1, 300, 4.5, 0.25);
    TrainOrder overlapped = new TrainOrder(7, 2, 9, 1, 3);
    Outcome applied = new Outcome.Applied(43, 2, 0.5);
    return switch (name) {
      case "push" -> new PseudoGradient(push, PAYLOAD, new RoundReport(20, 40_960, 1.25, 3.5, 1));
      case "neighbour-model" -> new NeighbourModel(push, new ExchangeTag(3, 1, 15), PAYLOAD);
      case "neighbour-share" -> new NeighbourShare(push, new ExchangeTag(0, 1, 0.125), PAYLOAD);
      case "welcome" -> new GlobalModel(model, PAYLOAD, 11, new Outcome.Welcome(), null);
      case "applied" ->
          new GlobalModel(model, PAYLOAD, 11, applied, new Assignment(10, order, "why"));
      case "applied-two-rounds" ->
          new GlobalModel(
              model, PAYLOAD, 11, applied, new Assignment(10, order, "why", overlapped));
      default -> {
        Refusal reason = Refusal.valueOf(name.replace("refused ", ""));
        yield new GlobalModel(model, PAYLOAD, 11, new Outcome.Refused(reason, "seen"), null);
      }
    };
  }

  @ParameterizedTest
  @MethodSource("released")
  void shouldBeReadAndWrittenAsReleased(String line) throws Exception {
    String[] words = line.split(" {2}");
    byte[] head = HexFormat.of().parseHex(words[0]);
    Update update = named(words[1]);
    assertThat(UpdateCodec.read(ByteBuffer.wrap(head), PAYLOAD).update()).isEqualTo(update);
    // Older nodes ignore what follows.
    assertThat(Arrays.copyOf(UpdateCodec.write(update), head.length)).isEqualTo(head);
  }
}
