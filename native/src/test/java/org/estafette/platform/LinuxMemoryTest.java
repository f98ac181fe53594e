package org.estafette.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxMemoryTest {
  @TempDir Path root;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @BeforeEach
  void aMachine() throws IOException {
    write("proc/meminfo", "MemTotal:  1000 kB\nMemFree: 10 kB\nMemAvailable:   800 kB\n");
    write(
        "proc/self/status",
        "VmRSS:\t 93 kB\nRssAnon:\t 2 kB\nRssFile:\t 90 kB\nRssShmem:\t 1 kB\n");
  }

  @Test
  void withoutALimitTheMachineDecides() {
    assertThat(new LinuxMemory(root).available(1000 * 1024)).isEqualTo(800 * 1024);
    assertThat(new LinuxMemory(root.resolve("other-system")).available(5))
        .isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aProcessThatHasEndedHoldsNothing() throws IOException {
    write("proc/7/status", "VmHWM:\t 9 kB\nVmRSS:\t 5 kB\n");
    assertThat(new LinuxMemory(root).resident(7)).isEqualTo(5 * 1024);
    assertThat(new LinuxMemory(root).resident(8)).isZero();
  }

  @Test
  void mappedFilesDoNotCountAgainstALimit() {
    assertThat(new LinuxMemory(root).available(100 * 1024)).isEqualTo(97 * 1024);
  }

  @Test
  void theOtherProcessesOfAContainerCount() throws IOException {
    write("proc/self/cgroup", "0::/job\n");
    write("sys/fs/cgroup/memory.stat", "anon 99000\n");
    write("sys/fs/cgroup/job/memory.stat", "anon 30000\nfile 60000\nshmem 5000\nanon_thp 7\n");
    assertThat(new LinuxMemory(root).available(100_000)).isEqualTo(65_000);
  }

  @Test
  void sharedMemoryThatIsMappedTwiceCountsOnce() throws IOException {
    write("proc/self/status", "RssAnon:\t 30 kB\nRssShmem:\t 40 kB\n");
    write("proc/self/cgroup", "0::/job\n");
    write("sys/fs/cgroup/job/memory.stat", "anon 30720\nshmem 20480\n");
    assertThat(new LinuxMemory(root).available(100 * 1024)).isEqualTo(50 * 1024);
  }

  @Test
  void aContainerOfTheFirstVersionSeesItsGroupAsTheRoot() throws IOException {
    write("proc/self/cgroup", "0::/\n5:cpu:/\n4:memory:/docker/abc\n");
    write(
        "sys/fs/cgroup/memory/memory.stat",
        "total_cache 50000\ntotal_rss 20000\ntotal_shmem 1000\n");
    assertThat(new LinuxMemory(root).available(100_000)).isEqualTo(79_000);
  }
}
