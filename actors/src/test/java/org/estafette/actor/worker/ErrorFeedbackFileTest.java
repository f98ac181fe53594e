package org.estafette.actor.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.estafette.channel.ShmCheck;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a worker leaves in shared memory, with runs of this process only. */
class ErrorFeedbackFileTest {
  private static final long RUN = 0xE57AL << 32 | ProcessHandle.current().pid();

  @AfterEach
  void deleteAll() {
    ErrorFeedbackFile.delete(RUN);
  }

  private static List<String> files() throws IOException {
    try (Stream<Path> all = Files.list(ShmCheck.sharedMemory())) {
      return all.map(f -> f.getFileName().toString())
          .filter(f -> f.contains(Long.toHexString(RUN)))
          .toList();
    }
  }

  private static MemorySegment make(ErrorFeedbackFile errors, long value) {
    MemorySegment memory = Objects.requireNonNull(errors.allocate(5_000_000));
    memory.set(ValueLayout.JAVA_LONG, 4_999_992, value);
    return memory;
  }

  @Test
  void aSuccessorShouldFindTheBufferOnlyOnceItIsPublished() throws IOException {
    ErrorFeedbackFile first = new ErrorFeedbackFile(RUN, "worker");
    assertThat(first.previous()).isNull();
    MemorySegment memory = make(first, 1);
    assertThat(new ErrorFeedbackFile(RUN, "worker").previous()).isNull();
    first.publish();
    memory.set(ValueLayout.JAVA_LONG, 0, 7);

    ErrorFeedbackFile second = new ErrorFeedbackFile(RUN, "worker");
    MemorySegment left = Objects.requireNonNull(second.previous());
    assertThat(left.get(ValueLayout.JAVA_LONG, 0)).isEqualTo(7);
    assertThat(left.get(ValueLayout.JAVA_LONG, 4_999_992)).isEqualTo(1);
    assertThat(new ErrorFeedbackFile(RUN, "another").previous()).isNull();

    // The first one was only frozen: it does not write to its successor's memory.
    make(second, 2);
    second.publish();
    memory.set(ValueLayout.JAVA_LONG, 0, 9);
    MemorySegment newest = Objects.requireNonNull(new ErrorFeedbackFile(RUN, "worker").previous());
    assertThat(newest.get(ValueLayout.JAVA_LONG, 0)).isZero();

    second.delete();
    assertThat(files()).isEmpty();
  }

  @Test
  void theEndOfTheRunShouldLeaveNothing() throws IOException {
    ErrorFeedbackFile dead = new ErrorFeedbackFile(RUN, "dead");
    make(dead, 1);
    dead.publish();
    make(new ErrorFeedbackFile(RUN, "died earlier"), 1);
    assertThat(files()).hasSize(2);
    ErrorFeedbackFile.delete(RUN);
    assertThat(files()).isEmpty();
  }

  @Test
  void noBufferShouldBeAllocatedWithoutEnoughSharedMemory() throws IOException {
    assertThat(new ErrorFeedbackFile(RUN, "huge").allocate(1L << 50)).isNull();
    assertThat(files()).isEmpty();
  }

  @Test
  void aNodeThatGivesUpShouldDeleteOnlyTheFilesOfItsOwnWorkers() throws IOException {
    for (String key : List.of("mini", "mini-1", "mini-b")) {
      ErrorFeedbackFile errors = new ErrorFeedbackFile(RUN, key);
      make(errors, 1);
      errors.publish();
    }

    ErrorFeedbackFile.deleteOfNode(RUN, "mini");

    assertThat(files()).singleElement().asString().endsWith("mini-b");
  }
}
