package org.estafette.training.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutputTailTest {
  @Test
  void shouldEndWithTheException() {
    List<String> lines = new ArrayList<>(Collections.nCopies(40, "step"));
    lines.add("RuntimeError: CUDA out of memory");
    OutputTail tail = OutputTail.of(lines);
    assertThat(tail.reason()).isEqualTo("RuntimeError: CUDA out of memory");
    assertThat(tail.lines()).hasSize(12).endsWith("RuntimeError: CUDA out of memory");
  }

  @Test
  void shouldShowWhereTheMainThreadHung() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "Thread 0x01 (most recent call first):",
                "  File \"threading.py\", line 1 in wait",
                "Current thread 0x02 (most recent call first):",
                "  File \"queue.py\", line 171 in get"));
    lines.addAll(Collections.nCopies(40, "  File \"train.py\", line 3 in caller"));
    OutputTail tail = OutputTail.of(lines);
    assertThat(tail.reason()).isEqualTo("in File \"queue.py\", line 171 in get");
    assertThat(tail.lines())
        .hasSize(12)
        .startsWith("Current thread 0x02 (most recent call first):");
  }

  @Test
  void shouldBeEmptyForASilentProcess() {
    assertThat(OutputTail.of(List.of()).reason()).isEmpty();
  }
}
