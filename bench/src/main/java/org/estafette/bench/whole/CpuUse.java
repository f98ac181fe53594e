package org.estafette.bench.whole;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Measures the CPU time of a cluster's threads other than the training threads. */
final class CpuUse {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final OperatingSystemMXBean PROCESS =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  /** Threads that ThreadMXBean does not report: JIT and garbage collector. */
  private static final String JVM = "the JVM's own threads";

  private Map<Long, Long> before = Map.of();
  private long processBefore;
  private final Map<String, Double> processors = new LinkedHashMap<>();

  void begin() {
    before = now();
    processBefore = PROCESS.getProcessCpuTime();
  }

  /**
   * Measures the CPU time since {@link #begin}, replacing the previous measurement. All threads
   * must still be alive: the CPU time of terminated threads would be attributed to the JVM.
   */
  void update(double seconds) {
    Map<Long, Long> after = now();
    double rest = (PROCESS.getProcessCpuTime() - processBefore) / 1e9;
    Map<String, Double> used = new HashMap<>();
    for (Map.Entry<Long, Long> entry : after.entrySet()) {
      double cpu = (entry.getValue() - before.getOrDefault(entry.getKey(), 0L)) / 1e9;
      rest -= cpu;
      ThreadInfo info = THREADS.getThreadInfo(entry.getKey());
      if (info != null) {
        used.merge(group(info.getThreadName()), cpu / seconds, Double::sum);
      }
    }
    used.put(JVM, Math.max(0, rest) / seconds);
    processors.clear();
    used.entrySet().stream()
        .filter(e -> e.getValue() >= 0.0005 && e.getValue() < 0.5)
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .forEach(e -> processors.put(e.getKey(), e.getValue()));
  }

  private static Map<Long, Long> now() {
    Map<Long, Long> times = new HashMap<>();
    for (long id : THREADS.getAllThreadIds()) {
      times.put(id, Math.max(0, THREADS.getThreadCpuTime(id)));
    }
    return times;
  }

  /** Groups the threads of a pool under one name. */
  private static String group(String name) {
    return name.replaceAll("-?\\d+$", "");
  }

  /** Fraction of a core by thread group, without the training threads. */
  Map<String, Double> processors() {
    return Map.copyOf(processors);
  }

  void print() {
    processors.forEach(
        (name, share) -> System.out.printf(Locale.ROOT, "  %-50s %.4f of a core%n", name, share));
  }
}
